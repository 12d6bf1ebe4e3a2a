"""Hypothesis strategies for the source of a spec."""

import re

from hypothesis import assume, strategies as st

from tests.spec.fuzzing.claims import Claims
from tests.spec.fuzzing.comparison import explore
from tests.spec.fuzzing.drafts import Draft, spec_class
from tests.spec.fuzzing.grammar import GRAMMARS, Grammar

_FAIR = ("action(fair='weak')", "action(fair='strong')", "action(fair='weak', each=True)")
_BODIES = ("<do>", "<statement>\n<do>", "q.require(<bool>)\n<do>", "<statement>\n<statement>")
_NODE_DICTS = ("term", "last", "acks", "vote")


def _grammar(draw, features):
    """Choose a few attributes, so that the actions interact and the states stay few."""
    pools = [list(GRAMMARS["compiled"]["attributes"])] * 2
    if "python" in features:
        pools.append(list(GRAMMARS["python"]["attributes"]))
    if "extended" in features:
        pools[1:] = [["xs"], list(GRAMMARS["extended"]["attributes"])]
    if "derived" in features:
        pools[1] = list(GRAMMARS["derived"]["attributes"])
    if "crashes" in features:
        pools[0] = _NODE_DICTS
    attributes = [draw(st.sampled_from(pool)) for pool in pools]
    if "uncompiled" in features:
        attributes += GRAMMARS["uncompiled"]["attributes"]
    return Grammar(draw, ["compiled", *(name for name in features if name in GRAMMARS)], attributes)


def _crash_options(pick):
    return {
        "nodes": "Node",
        "max_crashes": pick(1, 2),
        "fair_restart": pick(False, True),
        "durable": [name for name in _NODE_DICTS if pick(False, False, True)],
    }


def _network_options(pick):
    options = {name: pick(False, True) for name in ("ordered", "loses", "repeats")}
    capacity = 2 if options["repeats"] else pick(1, 2)
    return {"messages": "Request | Ack", "capacity": capacity, **options}


def _draft(grammar, features, sizes):
    """Draw the steps of a spec."""
    pick = grammar.pick
    draft = Draft(sizes, pick("Sort", "Sort", "OrderedSort"))
    forms = []
    if "network" in features:
        draft.bases["Network"] = _network_options(pick)
        forms += ["<send>", "<receive>\n<do>"]
    if "uncompiled" in features:
        forms += [
            "<write>\n<do>",
            pick("<leak>", "<leak>", "<guard>\n<leak>", "<guard>\n<do>", "<do>"),
        ]
    if "extended" in features:
        forms += ["<grow>", pick("<do>", "<loop>")]
    if "orders" in features:
        forms += ["<ordered>"]
    if "derived" in features:
        forms += ["<derive>", "<derive>"]
    if "processes" in features:
        body = grammar.expand("m, k = n, 1\n<process>", 3)
        draft.add(
            pick("process(fair='weak')", "process(fair='strong')", "process"), "run", body, ["n"]
        )
    if "crashes" in features:
        draft.bases["Crashes"] = _crash_options(pick)
    guard = "q.require(n not in self.down)\n" if "crashes" in features else ""
    decorators = (*_FAIR, "action", "fault") if "liveness" in features else ("action",)

    def step(form):
        return pick(*decorators), grammar.expand(guard + form)

    steps = [*map(step, forms)]
    fewest, most = (0, 1) if steps or draft.methods else (1, 3)
    more_steps = st.builds(step, st.sampled_from(_BODIES))
    steps += grammar.draw(st.lists(more_steps, min_size=fewest, max_size=most))
    for index, (decorator, body) in enumerate(steps):
        draft.add(decorator, f"step{index}", body)
    # Elsewhere, the reference may count a new dict order or a dead variable as a change.
    if features == ["liveness"] and "last" not in draft.attributes and pick(False, True):
        _add_fair_group(pick, draft, steps)
    return draft


def _add_fair_group(pick, draft, steps):
    bodies = {
        f"step{index}": body
        for index, (decorator, body) in enumerate(steps)
        if decorator != "fault" and pick(True, True, False)
    }
    arguments = [pick("'weak'", "'strong'"), *bodies]
    if bodies and all(re.search(r"\bn\b", body) for body in bodies.values()):
        arguments += pick([], ["per='n'"])
    draft.methods.append(f"moves = q.fair({', '.join(arguments)})")


def _refine_own_actions(grammar, draft):
    """Refine a copy of the spec, which lacks an action that may or may not be redundant."""
    actions = list(draft.methods)
    draft.add("action", "extra", grammar.expand("q.require(<bool>)\n<do>"))
    draft.abstract_specs.append(spec_class("Copy", ["q.Spec"], draft.attributes, actions))
    mapping = ", ".join(f"'{name}': self.{name}" for name in draft.attributes)
    draft.add("refines(Copy)", "follows_copy", f"return {{{mapping}}}")


@st.composite
def fixed_size(draw, *required, optional=()):
    """A feature is "liveness", "refinement" or the name of a grammar."""
    features = [*required, *(name for name in optional if draw(st.sampled_from([0, 0, 1])))]
    grammar = _grammar(draw, features)
    size = grammar.pick(2, 2, 2, 3)
    views = [grammar.view() for _ in range(4)]
    if "processes" in features:
        views.append("int(q.at(self.run, n, 'middle'))")
    draft = _draft(grammar, features, str(size))
    if features == ["refinement"]:
        _refine_own_actions(grammar, draft)
    claims = Claims(draft, views, size)
    if "liveness" in features:
        claims.add_liveness(grammar.pick)
    if "refinement" in features:
        # An error in an abstract step has no counterpart in the reference.
        assume(not claims.graph.machine.has_failed)
        claims.add_refinement(grammar.pick)
    else:
        claims.add_safety()
    return draft.source()


@st.composite
def any_size(draw, *required):
    """The properties come from one size, and need not be true at the others."""
    extras = [None] * 5 + ["network", "crashes", "processes", "refinement"]
    features = [*required, draw(st.sampled_from(extras))]
    grammar = _grammar(draw, features)
    views = [grammar.view() for _ in range(3)]
    if "uncompiled" in features:
        views += ["int(n in self.marked)", "self.mark"]
    draft = _draft(grammar, features, "q.ANY")
    if "uncompiled" in features and grammar.pick(False, False, False, True):
        draft.add("init", "prepare", grammar.expand(grammar.pick("<write>", "<leak>")))
    claims = Claims(draft, views, grammar.pick(2, 3), is_finite=False)
    claims.list_values(claims.views[0])
    claims.exclude_last_value(claims.views[-1])
    if grammar.pick(False, True):
        claims.exclude_last_change(claims.views[0])
    if "refinement" in features:
        claims.add_refinement(grammar.pick)
    # Without a use of Node, quorate would check only a fixed size.
    assume(any("n: Node" in text for text in draft.methods))
    return draft.source()


@st.composite
def leaking(draw, leak):
    """A spec for any size whose properties only this form can violate."""
    grammar = Grammar(draw, ["compiled", "uncompiled"], GRAMMARS["uncompiled"]["attributes"])
    draft = Draft("q.ANY")
    draft.add("action", "grow", "self.trail.append(1)\nself.box.bump()\nself.box.peers.add(n)")
    draft.add("action", "leak", grammar.expand(leak, 3))
    draft.add("always", "no_mark", "return self.mark == 0")
    draft.add("always", "none_marked", "return n not in self.marked")
    return draft.source()


@st.composite
def extended_steps(draw, feature):
    """A spec for comparing single steps, which needs no solver and no true property."""
    grammar = _grammar(draw, [feature])
    draft = _draft(grammar, [feature], "2")
    draft.add("always", "holds", grammar.expand("return <bool>"))
    return draft.source()


@st.composite
def searched(draw):
    """A spec for comparing two searches, which needs no true property."""
    features = ["extended", *draw(st.sampled_from([["orders"], ["orders"], ["network"], []]))]
    grammar = _grammar(draw, features)
    draft = _draft(grammar, features, grammar.pick("2", "3"))
    draft.add("always", "holds", grammar.expand("return <bool>"))
    return draft.source()


@st.composite
def histories(draw):
    """Each client is a process with its own calls. One node runs them all, and may crash."""
    grammar = Grammar(draw, ["histories"], GRAMMARS["histories"]["attributes"])
    draft = Draft("1")
    if grammar.pick(False, False, False, True):
        draft.bases["Crashes"] = _crash_options(grammar.pick) | {"max_crashes": 1}
    recovery = "self.abandon(client)\n" if draft.bases else ""
    for index, form in enumerate(["<writer>", "<reader>", *grammar.pick([], [], ["<call>"])]):
        body = grammar.expand(f"client = {index}\n{recovery}{form}", 4)
        draft.add("process", f"client{index}", body if "yield" in body else f"{body}\nyield", ["n"])
    assume(explore(draft.source(), 1).is_complete)
    return draft.source()


LEAKS = [
    form
    for kind in ("data", "control", "alias", "argument")
    for form in GRAMMARS["uncompiled"]["forms"][kind]
]

KINDS = {
    "compiled": fixed_size(),
    "python": fixed_size("python"),
    "liveness": fixed_size("liveness", optional=["python"]),
    "processes": fixed_size("processes", optional=["liveness"]),
    "network": fixed_size("network", optional=["liveness", "python"]),
    "crashes": fixed_size("crashes", optional=["liveness", "processes", "network"]),
    "histories": histories(),
    "refinement": fixed_size("refinement", optional=["processes", "network"]),
    "any_size": any_size(),
    "any_size_uncompiled": any_size("uncompiled"),
    "any_size_extended": any_size("extended"),
}
