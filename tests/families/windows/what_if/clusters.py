"""Small clusters for the tests of steps."""

from quorate.checker.faults import steps_in
from quorate.checker.installed import default_family
from quorate.families.windows.readers import parse_native

REACTIONS = {"start", "come online", "stop", "go offline"}
REACTIONS |= {"begin failover", "begin failback", "transfer", "take over"}
MODES = {
    None: "node-majority",
    "share": "node-and-file-share-majority",
    "disk": "node-and-disk-majority",
    "cloud": "node-and-cloud-majority",
    "disk-only": "disk-only",
}


def cluster_file(nodes, witness=None, version="2022", *, quorum="", on="", more=""):
    """A letter for each node; a blank separates the sites East and West. `quorum` and `on` are more
    keys of [quorum] and of [witness]."""
    rooms = dict(zip(("East", "West"), nodes.split(), strict=False))
    rows = [f'{{name = "{n}", site = "{site}"}}' for site, names in rooms.items() for n in names]
    listed = f"nodes = {[*nodes]}" if len(rooms) == 1 else f"nodes = [{', '.join(rows)}]"
    sites = f"sites = {[*rooms]}" if len(rooms) > 1 else ""
    table = f'[witness]\nname = "W"\n{on}' if witness else ""
    head = f'version = "{version}"\n{sites}\n{listed}'
    return f'{head}\n[quorum]\nmode = "{MODES[witness]}"\n{quorum}\n{table}\n{more}\n'


def answer(text, steps):
    """`steps` are separated by semicolons."""
    windows = default_family()
    loaded = windows.loaded(parse_native(text, "cluster.toml"))
    return windows.what_if(loaded, steps_in(steps.split("; ") if steps else []))


def running(text, steps):
    """The outcomes, such as "AB", "AB+CD" for two clusters, and "" for none."""
    result = answer(text, steps)
    assert result.reason is None
    return {"+".join(map("".join, outcome.running)) for outcome in result.outcomes}


def at_rest(model, states):
    seen, waiting, resting = {*states}, [*states], set()
    while waiting:
        state = waiting.pop()
        after = {then for name, _, then in model.steps(state) if name.split(":")[0] in REACTIONS}
        resting |= set() if after else {state}
        waiting += after - seen
        seen |= after
    return resting


def summaries(result):
    """Abbreviate each outcome to its members and the owners of its first role, as in "BC:B".

    A role that is offline is "-", and "?" follows the owners if the role may be offline. An outcome
    with a violation ends in "!".
    """
    assert result.reason is None
    found = set()
    for outcome in result.outcomes:
        text = "+".join(map("".join, outcome.running))
        if text and outcome.services:
            role = outcome.services[0]
            owners = "".join(role.nodes)
            text += ":" + {True: owners, None: f"{owners}?", False: "-"}[role.runs]
        found.add(text + "!" * bool(outcome.violations))
    return found
