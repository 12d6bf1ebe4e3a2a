"""Groups of the same symmetry class have the same system in other names, so an answer about one is
true of all."""

import random
from dataclasses import fields, replace
from functools import cache

import pytest
import z3
from hypothesis import HealthCheck, given, strategies as st

from quorate.families.windows.config import (
    Cluster,
    Dependency,
    DiskOnly,
    FailbackPolicy,
    Group,
    GroupSet,
    Node,
    NodeAndDiskMajority,
    NodeMajority,
    Resource,
    ResourceKind,
    Site,
    StartupTrigger,
    Storage,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.families.windows.groups.assumptions import Assumptions
from quorate.families.windows.groups.claims.catalogue import claims_about_groups
from quorate.families.windows.groups.positions import Places
from quorate.system import Always, Bits, Ceases, EachStep, LeadsTo, Step, Trace
from quorate.system.evaluate import evaluator
from quorate.system.interpreter import Interpreter
from quorate.system.serialization import property_data, system_data
from quorate.system.variables import concrete
from tests.corpus.random_groups import random_clusters_with_groups
from tests.sweeping import examples

STATES = 2
"""The number of states that are tried for each action."""


@st.composite
def clusters(draw):
    """Random clusters, with any votes and any kind of witness."""
    cluster = draw(random_clusters_with_groups())
    names = cluster.node_names
    votes = draw(st.lists(st.integers(0, 2), min_size=len(names), max_size=len(names)))
    nodes = [replace(node, votes=some) for node, some in zip(cluster.nodes, votes, strict=True)]
    nodes[0] = replace(nodes[0], votes=1)
    rule = draw(st.sampled_from([NodeMajority(), NodeAndDiskMajority(), DiskOnly()]))
    reached = draw(st.lists(st.sampled_from(names), unique=True, min_size=1))
    witness = Witness("W", WitnessKind.DISK, tuple(reached)) if rule.witness_kind else None
    paths = draw(st.lists(st.sampled_from(names), unique=True, max_size=len(names)))
    storage = tuple(Storage(volume, tuple(paths)) for volume in cluster.volumes if paths)
    groups = tuple(
        replace(group, resources=tuple(draw(st.permutations(group.resources))))
        for group in cluster.groups
    )
    of = {"rule": rule, "witness": witness, "storage": storage, "groups": groups}
    return replace(cluster, nodes=tuple(nodes), **of)


def _shape(claim):
    return claim.scenario.symmetry_class(claim)


def _renamed(cluster, called):
    """The cluster with every name replaced."""

    def all_of(names):
        return tuple(map(called, names))

    def resource(own):
        clauses = tuple(map(all_of, own.depends_on.clauses))
        return replace(
            own,
            name=called(own.name),
            depends_on=Dependency(clauses),
            possible_owners=own.possible_owners and all_of(own.possible_owners),
            writes_to=all_of(own.writes_to),
            subnet=own.subnet and called(own.subnet),
        )

    return replace(
        cluster,
        name=called(cluster.name),
        nodes=tuple(
            replace(
                node,
                name=called(node.name),
                subnets=all_of(node.subnets),
                site=node.site and called(node.site),
            )
            for node in cluster.nodes
        ),
        sites=tuple(Site(called(site.name)) for site in cluster.sites),
        groups=tuple(
            replace(
                group,
                name=called(group.name),
                resources=tuple(map(resource, group.resources)),
                preferred_owners=all_of(group.preferred_owners),
                automatic_failover_set=all_of(group.automatic_failover_set),
                anti_affinity=all_of(group.anti_affinity),
                apart_by_rule=all_of(group.apart_by_rule),
            )
            for group in cluster.groups
        ),
        volumes=all_of(cluster.volumes),
        storage=tuple(
            replace(row, name=called(row.name), reached_by=all_of(row.reached_by))
            for row in cluster.storage
        ),
        group_sets=tuple(
            replace(
                one,
                name=called(one.name),
                groups=all_of(one.groups),
                starts_after=all_of(one.starts_after),
            )
            for one in cluster.group_sets
        ),
        witness=cluster.witness
        and replace(cluster.witness, reached_by=all_of(cluster.witness.reached_by)),
    )


@pytest.mark.slow
@given(clusters(), st.integers(0, 9))
@examples(2, suppress_health_check=list(HealthCheck))
def test_renaming_keeps_symmetry_classes_and_texts(cluster, seed):
    names = {}
    order = random.Random(seed)

    def called(name):
        # Names that sort in any order, and that nothing else contains.
        return names.setdefault(name, f"{order.choice('akz')}{len(names)}q")

    other = _renamed(cluster, called)
    models = cache(lambda scenario: scenario.model())
    for claim, renamed in zip(
        claims_about_groups(cluster), claims_about_groups(other), strict=True
    ):
        assert _shape(claim) == _shape(renamed) is not None
        model, own = (models(one.scenario) for one in (claim, renamed))
        text, own_text = _text(claim, model), _text(renamed, own)
        # Bars stand only round names that are no plain ones.
        text, own_text = text.replace("|", ""), own_text.replace("|", "")
        for theirs, ours in zip(model.state.groups, own.state.groups, strict=True):
            text = text.replace(theirs.key, f"<{theirs.key}>")
            own_text = own_text.replace(ours.key, f"<{theirs.key}>")
        for name, new in names.items():
            own_text = own_text.replace(repr(new), repr(name))
        assert own_text == text


def _text(claim, model):
    """The text of the claim. The first claim about a system has the text of the system too."""
    asked = [claim.make_property(model), claim.make_cover(model).never]
    said = [property_data(one) for one in asked]
    first = claim.name == "acyclic" or claim.scenario.assumptions.detection.leaves_stale_nodes
    return str([*said, system_data(replace(model.system, name=""))] if first else said)


@pytest.mark.slow
@given(clusters(), st.randoms(use_true_random=False))
@examples(1, suppress_health_check=list(HealthCheck))
def test_the_system_at_places_does_the_same_from_any_state(cluster, chance):
    """Also if nodes are in other places than in the file, which no text shows."""
    for claims in _by_system(claims_about_groups(cluster)):
        mutated = {_shape(c): c for c in claims_about_groups(_shape(claims[0]).cluster)}
        # The twin's resources have lost their programs, so it may infer other dependencies.
        for claim in (claim for claim in claims if claim.name == "usual-dependencies"):
            mutated[_shape(claim)] = _at_places(claim)
        _do_the_same(claims, [mutated[_shape(claim)] for claim in claims], chance)


def _at_places(claim):
    shape = _shape(claim)
    return replace(
        claim,
        scenario=replace(claim.scenario, cluster=shape.cluster, assumptions=shape.assumptions),
        make_property=replace(claim.make_property, group=shape.about),
        make_cover=replace(claim.make_cover, group=shape.about),
        path=shape.path,
        shown_along=shape.shown_along,
    )


def _do_the_same(claims, mutated, chance):
    """Compares the system of the claims with that of their twins from any state, and what the
    claims say there."""
    shape, there = _shape(claims[0]), _shape(mutated[0])
    own, other = (c.scenario.model() for c in (claims[0], mutated[0]))
    here, there_too = Interpreter(own.system), Interpreter(other.system)
    begun = there.renamed(Trace(_first(own.system)), shape)
    assert there_too.not_initial(begun.initial) is None
    begun = shape.renamed(Trace(_first(other.system)), there)
    assert here.not_initial(begun.initial) is None
    pairs = [(_asked(c, own), _asked(d, other)) for c, d in zip(claims, mutated, strict=True)]
    for action in own.system.actions:
        for number in range(STATES):
            before, inputs = _any(own.system.variables, chance), _any(action.inputs, chance)
            after = here.after(action, before, inputs)
            run = Trace(before, (Step(action.name, inputs, after),))
            told = there.renamed(run, shape)
            assert shape.renamed(told, there) == run
            (step,) = told.steps
            same = other.system.action[step.action]
            assert there_too.after(same, told.initial, step.inputs) == step.state
            if number == 0:
                said = _saying(own.system, action, [ours for ours, _ in pairs])
                said_there = _saying(other.system, same, [theirs for _, theirs in pairs])
            assert said(run) == said_there(told)


def _by_system(claims):
    found = {}
    for claim in claims:
        found.setdefault(claim.scenario, []).append(claim)
    return found.values()


def _first(system):
    solver = z3.Solver()
    solver.add(*system.full_initial)
    assert solver.check() == z3.sat
    model = solver.model()
    return {v.name: concrete(model.eval(v.term, model_completion=True)) for v in system.variables}


def _any(variables, chance):
    return {v.name: _value(v.sort, chance) for v in variables}


def _value(sort, chance):
    match sort:
        case Bits(names):
            return chance.randrange(1 << len(names))
        case _:
            return chance.choice(list(sort.values()))


def _asked(claim, model):
    """What the claim and its cover say about a step by an action."""
    asked, cover = claim.make_property(model), claim.make_cover(model)

    def formulas(action):
        match asked:
            case Always(formula=formula):
                said = [formula]
            case EachStep(formulas=by_action):
                said = [by_action[action]] if action in by_action else []
            case LeadsTo():
                said = [asked.trigger, asked.goal, asked.waiting, *asked.ranking]
            case Ceases():
                said = list(asked.ranking)
        return [cover.formula, *said]

    return formulas


def _saying(system, action, asked):
    """What is true when a step by the action begins, and the sizes of the sets."""
    formulas = [*action.full_guard, *(one for said in asked for one in said(action.name))]
    evaluate = evaluator(formulas, system.definitions)

    def said(run):
        step = run.steps[0]
        after = {f"{name}'": value for name, value in step.state.items()}
        values = evaluate({**run.initial, **step.inputs, **after})
        return [value if isinstance(value, bool) else value.bit_count() for value in values]

    return said


def _group(name, *preferred, **more):
    disk = Resource(f"{name} disk", ResourceKind.DISK)
    service = Resource(
        f"{name} service", depends_on=Dependency(((disk.name,),)), writes_to=(disk.name,)
    )
    return Group(name, (disk, service), preferred, **more)


def _with(*groups, nodes=("A", "B", "C"), **more):
    of = {"version": WindowsVersion.WINDOWS_2008} | more
    return Cluster("pair", tuple(map(Node, nodes)), NodeMajority(), groups=groups, **of)


def _shapes_of(cluster, name):
    return {_shape(c) for c in claims_about_groups(cluster) if c.about == name}


ALIKE = [
    ("other names", _with(_group("one"), _group("two"))),
    ("other preferred owners, tried in their order", _with(_group("one", "A"), _group("two", "C"))),
    (
        "pairs that avoid each other",
        _with(
            _group("one", anti_affinity=("web",)),
            _group("one too", anti_affinity=("web",)),
            _group("two", anti_affinity=("sql",)),
            _group("two too", anti_affinity=("sql",)),
        ),
    ),
]


def _program(name, kind, *, turned=False):
    """A resource of this kind, which needs a disk and an address."""
    disk = Resource(f"{name} disk", ResourceKind.DISK)
    address = Resource(f"{name} address", ResourceKind.ADDRESS)
    needed = [(disk.name,), (address.name,)]
    needs = Dependency(tuple(needed[::-1] if turned else needed))
    return Group(name, (Resource(name, kind, needs, writes_to=(disk.name,)), disk, address))


PROGRAMS = [
    ResourceKind.FILE_SHARE,
    ResourceKind.PRINT_SPOOLER,
    ResourceKind.DHCP,
    ResourceKind.WINS,
    ResourceKind.TRANSACTION_COORDINATOR,
    ResourceKind.MESSAGE_QUEUE,
    ResourceKind.SCRIPT,
    ResourceKind.APPLICATION,
]
ALIKE += [
    (f"being a {kind.value}", _with(_program("one", ResourceKind.SERVICE), _program("two", kind)))
    for kind in PROGRAMS
]
ALIKE.append(
    (
        "the order in which they name what they need",
        _with(
            _program("one", ResourceKind.SERVICE),
            _program("two", ResourceKind.SERVICE, turned=True),
        ),
    )
)
_ORDERED = _with(
    *map(_group, ("one", "two", "three", "four")),
    version=WindowsVersion.WINDOWS_2016,
    group_sets=(
        GroupSet("left", ("three",), (), StartupTrigger.ONLINE),
        GroupSet("right", ("four",), (), StartupTrigger.ONLINE, 1),
        GroupSet("delayed", ("three", "four")),
        GroupSet("after left", ("one",), ("left",)),
        GroupSet("after right", ("two",), ("right", "delayed")),
    ),
)
ALIKE.append(("which they start after", _ORDERED))


def _in_two_sites(*groups):
    """A and B in one site, C in the other."""
    of = _with(*groups, version=WindowsVersion.WINDOWS_2016)
    nodes = (Node("A", site="east"), Node("B", site="east"), Node("C", site="west"))
    return replace(of, nodes=nodes, sites=(Site("east"), Site("west")))


def _on_volumes(one, two):
    """Two groups, each on its own volume, which these nodes have a path to."""
    groups = (Group(name, (Resource(name, writes_to=(name[0],)),)) for name in ("one", "two"))
    return _with(*groups, volumes=("o", "t"), storage=(Storage("o", one), Storage("t", two)))


ALIKE.append(("what their volumes are called", _on_volumes(("A", "B"), ("B", "A"))))
ALIKE.append(("whom of a site they prefer", _in_two_sites(_group("one", "A"), _group("two", "B"))))
UNLIKE = [
    ("who has a path to their volumes", _on_volumes(("A", "B"), ("A",))),
    (
        "how many share a site with whom is preferred",
        _in_two_sites(_group("one", "A"), _group("two", "C")),
    ),
    ("a threshold", _with(_group("one"), _group("two", failover_threshold=1))),
    ("how many are preferred", _with(_group("one", "A"), _group("two", "A", "B"))),
    (
        "a failback",
        _with(_group("one", "A"), _group("two", "A", failback=FailbackPolicy.IMMEDIATE)),
    ),
    ("running twice without harm", _with(_group("one"), _group("two", stateless=True))),
    (
        "the votes of whom is preferred",
        replace(
            _with(_group("one", "A"), _group("two", "B")),
            nodes=(Node("A", votes=3), Node("B"), Node("C")),
        ),
    ),
    (
        "one that it starts after",
        _with(
            _group("one"),
            _group("two"),
            _group("three"),
            version=WindowsVersion.WINDOWS_2016,
            group_sets=(
                GroupSet("first", ("three",), (), StartupTrigger.ONLINE),
                GroupSet("second", ("two",), ("first",)),
            ),
        ),
    ),
    (
        "how many it starts after",
        _with(
            _group("one"),
            _group("two"),
            _group("three"),
            _group("four"),
            version=WindowsVersion.WINDOWS_2016,
            group_sets=(
                GroupSet("both", ("three", "four"), (), StartupTrigger.ONLINE),
                GroupSet("any", ("three", "four"), (), StartupTrigger.ONLINE, 1),
                GroupSet("second", ("two",), ("both",)),
                GroupSet("third", ("one",), ("any",)),
            ),
        ),
    ),
    (
        "one that it avoids",
        _with(
            _group("one"),
            _group("two", anti_affinity=("sql",)),
            _group("three", anti_affinity=("sql",)),
        ),
    ),
]


@pytest.mark.slow
@pytest.mark.parametrize(("what", "cluster"), ALIKE)
def test_irrelevant_differences_keep_groups_in_one_class(what, cluster):
    assert _shapes_of(cluster, "one") == _shapes_of(cluster, "two"), what


@pytest.mark.slow
@pytest.mark.parametrize(("what", "cluster"), ALIKE[-4:] + ALIKE[:3])
def test_a_renamed_run_is_a_run_of_the_other_group(what, cluster):
    by_system = _by_system(claims_about_groups(cluster))
    of = {name: [c for c in by_system if c[0].about == name] for name in ("one", "two")}
    del what
    for claims, mutated in zip(of["one"], of["two"], strict=True):
        _do_the_same(claims, mutated, random.Random(0))


@pytest.mark.slow
@pytest.mark.parametrize(("what", "cluster"), UNLIKE)
def test_relevant_differences_put_groups_in_different_classes(what, cluster):
    assert _shapes_of(cluster, "one").isdisjoint(_shapes_of(cluster, "two")), what


@pytest.mark.parametrize(
    ("version", "is_one"),
    [(WindowsVersion.WINDOWS_2008, False), (WindowsVersion.WINDOWS_2012, True)],
)
def test_votes_separate_classes_only_if_the_group_depends_on_them(version, is_one):
    """With dynamic quorum, any members may continue (rules Q10 to Q14)."""
    cluster = _with(_group("one"), version=version)
    witness = Witness("W", WitnessKind.DISK, ("A", "B"))
    other = replace(
        cluster,
        nodes=(Node("A", votes=0), Node("B"), Node("C")),
        rule=NodeAndDiskMajority(),
        witness=witness,
    )
    ours, theirs = (_shapes_of(one, "one") for one in (cluster, other))
    assert (ours == theirs) is is_one
    assert is_one or ours.isdisjoint(theirs)


def test_a_claim_that_asks_something_else_under_the_same_name_has_another_symmetry_class():
    claim, *_ = claims_about_groups(_with(_group("one")))
    other = replace(claim, make_property=replace(claim.make_property, make=lambda *_: None))
    assert _shape(other) != _shape(claim)
    assert _shape(replace(claim, depth_bound=1)) != _shape(claim)
    assert _shape(replace(claim, make_property=lambda model: model)) is None


def test_a_run_of_another_symmetry_class_is_not_renamed():
    one, two = (
        _shape(next(iter(claims_about_groups(_with(_group("one", **more))))))
        for more in ({}, {"failover_threshold": 1})
    )
    with pytest.raises(ValueError, match="another symmetry class"):
        one.renamed(Trace({}), two)


def test_places_keep_what_they_do_not_leave_out_by_name():
    """A new field is part of the shape unless somebody excludes it."""
    site, volume = "X", "V"
    machine = Resource("VM", ResourceKind.VIRTUAL_MACHINE, writes_to=(volume,))
    of = Cluster(
        "own",
        (Node("A", subnets=("n",), site=site), Node("B")),
        NodeAndDiskMajority(),
        Witness("W", WitnessKind.DISK, ("A", "B"), site=site),
        sites=(Site(site),),
        groups=(Group("G", (machine,)),),
        volumes=(volume,),
        fencing=True,
        enforced_anti_affinity=True,
        version=WindowsVersion.WINDOWS_2012_R2,
        dynamic_quorum=False,
        lower_priority="A",
    )
    places, _ = Places(of, Assumptions(("G",))).at_places
    left_out = {"name", "nodes", "witness", "sites", "groups", "volumes", "lower_priority"}
    for one in fields(of):
        kept = getattr(places, one.name) == getattr(of, one.name)
        assert kept is (one.name not in left_out), one.name
    assert [node.votes for node in places.nodes] == [1, 1]


@cache
def _texts_of_a_program(kind):
    claims = [*claims_about_groups(_with(_program("one", kind)))]
    models = {scenario: scenario.model() for scenario in {claim.scenario for claim in claims}}
    return [_text(claim, models[claim.scenario]) for claim in claims]


@pytest.mark.slow
@pytest.mark.parametrize("kind", PROGRAMS)
def test_kinds_of_programs_are_equivalent_in_the_model(kind):
    """The text of the system is the same, and so are those of all claims about it."""
    assert _texts_of_a_program(kind) == _texts_of_a_program(ResourceKind.SERVICE)
