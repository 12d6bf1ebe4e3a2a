"""In every family, an accepted fault excludes exactly the what-if step that it names."""

from dataclasses import replace
from importlib import resources
from random import Random

import pytest

import quorate
from quorate.checker.claim import Acceptance
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.deciding.shared_answers import SharedAnswers
from quorate.checker.deciding.solve import solve
from quorate.checker.family import Loaded
from quorate.checker.fault_scope import FaultScope
from quorate.checker.faults import Detail, steps_in
from quorate.checker.installed import family_named
from quorate.checker.property_types import fault_kind
from quorate.checker.query import Query, QueryKind
from quorate.checker.selection import Selection
from quorate.checker.single_faults import fault_actions, fault_in, restricted
from quorate.checker.trace_lines import Families, Replayed
from quorate.errors import Place
from quorate.families.kit.accepted_faults import FaultReader
from quorate.families.kit.cluster import Accepted
from quorate.families.windows.readers.acceptances import read_fault
from tests.families.test_check_and_what_if_agree import GENERATORS, LEADER, scenarios, violates
from tests.sweeping import TIMES, more

pytestmark = pytest.mark.usefixtures("asked_once")

LIMITS = quorate.Limits(processes=1)


def parsed(family, config, name, step):
    if family.name == "windows":
        return read_fault(step, name, config)
    return FaultReader.of(family.cluster_of(config)).read(step, name)


def accepting(family, config, name, faults):
    if family.name == "windows":
        entries = (Acceptance(name, "", "known", Place(""), fault=fault) for fault in faults)
        return replace(config, acceptances=tuple(entries))
    accepted = tuple(Accepted(name, "known", fault=fault) for fault in faults)
    return family.with_cluster(config, replace(family.cluster_of(config), accepted=accepted))


def windows(draw, folder):
    sites = ["East", "West", *draw.choices(["East", "West"], k=draw.randint(1, 2))]
    nodes = ", ".join(
        f'{{ name = "N{number}", site = "{site}", votes = {int(draw.random() > number / 6)} }}'
        for number, site in enumerate(sites)
    )
    (folder / "c.toml").write_text(
        f'name = "C"\nversion = "2022"\nsites = ["East", "West"]\nnodes = [{nodes}]\n'
        'quorum.mode = "node-and-file-share-majority"\n'
        f'witness = {{ name = "share", on_node = "N{draw.randrange(2)}" }}\n',
        encoding="utf-8",
    )
    return quorate.load(folder / "c.toml").config


def steps_by_property(family, config):
    if family.name == "windows":
        return {
            "survives-crash(1)": [f"crash {node}" for node in config.cluster.node_names],
            "survives-site(1)": ["lose-site East", "lose-site West"],
        }
    paired = scenarios(family.cluster_of(config).names)
    names = ["survives-crash(1)", "survives-isolation(1)", "survives-partition(1)"]
    if family.name in {"proxmox", "pacemaker"}:
        names.append("comes-back-after-crash")
    return {name: [step for [step] in paired[name]] for name in names}


@pytest.mark.slow
@pytest.mark.parametrize("seed", [1, *more([0, *range(2, TIMES)])])
@pytest.mark.parametrize("kind", [*GENERATORS, "windows"])
def test_a_part_is_refuted_exactly_if_what_if_finds_an_outage(tmp_path, kind, seed):
    draw, family = Random(seed), family_named(kind)
    config = {**GENERATORS, "windows": windows}[kind](draw, tmp_path)
    starts = [config]
    if kind in LEADER:
        leaders = config.constants()["possible_firsts"]
        starts = [replace(config, **{LEADER[kind]: leader}) for leader in leaders]
    # The answers about the whole property are on offer, and must not be taken for its parts.
    shared, compared = SharedAnswers(), 0
    for name, steps in steps_by_property(family, config).items():
        answers = [
            (
                fault,
                family.what_if(
                    Loaded(family, start, ""), steps_in([str(fault)]), detail=Detail.OUTCOMES
                ),
            )
            for fault in (parsed(family, config, name, step) for step in steps)
            for start in starts
        ]
        is_offered = any(claim.name == name for claim in family.claims(config))
        if not is_offered or any(answer.reason for _, answer in answers):
            continue
        every, fatal = sorted(dict(answers)), {}
        broad = Selection(family, accepting(family, config, name, [None]), (name,), by_user=True)
        for result in solve(broad, LIMITS, shared=shared):
            fatal[result.title] = {
                fault
                for fault, answer in answers
                if any(violates(result, answer.steps, outcome) for outcome in answer.outcomes)
            }
            assert {*result.accepted_faults} <= fatal[result.title]
            assert not result.lists_all_faults or {*result.accepted_faults} == fatal[result.title]
        scoped = accepting(family, config, name, draw.sample(every, min(2, len(every))))
        for result in solve(Selection(family, scoped, (name,)), LIMITS, shared=shared):
            claim = result.claim
            if result.is_claim and not result.is_undecided:
                left = [*filter(claim.fault_scope.allows, fatal[claim.whole_title])]
                # A resource that cannot start at all is down without any fault.
                if result.verdict != "refuted" or fault_in(claim, result.trace):
                    assert (result.verdict == "refuted") == bool(left), result.title
                    assert bool(result.accepted) == bool(left and claim.fault)
                compared += 1
    assert compared


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "step", "normal"),
    [
        ("survives-crash(1)", "crash box", "crash cp1,cp2"),
        ("survives-site(1)", "lose-site zone-a", "lose-site zone-a"),
    ],
)
def test_a_fault_hits_all_pods_on_a_machine(name, step, normal):
    loaded = quorate.load(str(resources.files("quorate.families.etcd") / "examples/etcd-two-zones"))
    family, config = loaded.family, loaded.config
    nodes = (replace(n, machine="box") if n.site == "zone-a" else n for n in config.nodes)
    config = replace(config, nodes=tuple(nodes))
    config = accepting(family, config, name, [parsed(family, config, name, step)])
    rest, accepted = (r for r in solve(Selection(family, config, (name,)), LIMITS) if r.is_claim)
    assert rest.verdict == "proved on condition"
    assert str(fault_in(accepted.claim, accepted.trace)) == normal


def cover_of(claim):
    return next(decide_batch([Query(claim, QueryKind.COVER)], 60, certify=False))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("kind", "example"),
    [
        ("windows", "stretched-cluster.toml"),
        ("corosync", "corosync-qdevice.conf"),
        ("etcd", "etcd-kubernetes.yaml"),
        *more(
            [
                ("etcd", "etcd-two-zones"),
                ("pacemaker", "pacemaker-drbd.crm"),
                ("proxmox", "proxmox-pair"),
                ("patroni", "patroni-same-site"),
                ("sentinel", "sentinel-three-hosts"),
            ]
        ),
    ],
)
def test_each_kind_of_fault_can_be_written_chosen_and_excluded(kind, example):
    loaded = quorate.load(str(resources.files(f"quorate.families.{kind}") / "examples" / example))
    family, config = loaded.family, loaded.config
    for name in ("survives-site(1)", "survives-partition(1)", "survives-planned-stop"):
        config = family.promising(config, name) or config
    for claim in (*family.claims(config), *family.claims_on_request(config)):
        has_action = any(declared.action for declared in fault_actions(claim))
        assert has_action or claim.about or not fault_kind(claim.name, family.property_types), (
            claim.title
        )
        if not (has_action and claim.make_cover and (trace := cover_of(claim).trace)):
            continue
        fault = fault_in(claim, trace)
        if "reset" not in claim.name:  # Their cover may be reached by either kind of fault.
            assert parsed(family, config, claim.name, str(fault)) == fault
        assert family.what_if(loaded, steps_in([str(fault)]))
        alone = cover_of(restricted(claim, FaultScope((fault,))))
        assert fault_in(claim, alone.trace) == fault
        assert Replayed(alone.trace_line(), Families()).scenario.fault_scope.faults == (fault,)
        other = cover_of(restricted(claim, FaultScope((fault,), excludes=True)))
        assert other.verdict == "never reached" or fault_in(claim, other.trace) != fault
