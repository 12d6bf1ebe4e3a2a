"""Each broken rule of groups makes a different system, or is refused if the rule does not apply. It
is refuted on a small group, in a number of steps that was counted by hand."""

import ast
from dataclasses import replace
from pathlib import Path

import pytest

import quorate.families.windows.groups
from proofs.windows.model_claims import group_conditions
from quorate.checker.deciding.portfolio import proved, searched
from quorate.engines import bmc, induction, system_search
from quorate.errors import EvidenceError
from quorate.evidence.liveness import progress_obligations
from quorate.evidence.proof_checker import ProofChecker
from quorate.evidence.replay import replay_refutation
from quorate.families.windows.config import (
    Cluster,
    Dependency,
    FailbackPolicy,
    Group,
    GroupSet,
    Node,
    NodeMajority,
    Resource,
    ResourceKind,
    StartupTrigger,
    Window,
    WindowsVersion,
)
from quorate.families.windows.groups.assumptions import Assumptions, Detection, OneFailure
from quorate.families.windows.groups.claims import (
    memory,
    progress_properties,
    properties,
    step_properties,
)
from quorate.families.windows.groups.model import Groups
from quorate.families.windows.groups.mutants import Mutant
from quorate.system import Ceases, HoldsTo, LeadsTo, Lemma, Property, Proved, Refuted, System

LATE = {Mutant.NO_RESERVATION, Mutant.DOES_NOT_FENCE, Mutant.FORGETS_PENDING, Mutant.KEEPS_FILES}
"""What can only be seen while a node that was cut off continues."""

ALONE = Resource("app", restart_threshold=0)
DISK = Resource("disk", ResourceKind.DISK, restart_threshold=0)
ON_DISK = Resource("app", depends_on=Dependency((("disk",),)), writes_to=("disk",))
MACHINE = Resource("vm", ResourceKind.VIRTUAL_MACHINE, writes_to=("V1",))


IN_TURN = Cluster(
    "by hand",
    (Node("A"), Node("B")),
    NodeMajority(),
    groups=(Group("G", (ALONE,), failover_threshold=0), Group("H", (Resource("first"),))),
    group_sets=(
        GroupSet("first", ("H",), (), StartupTrigger.ONLINE),
        GroupSet("second", ("G",), ("first",)),
    ),
    version=WindowsVersion.WINDOWS_2022,
)
"""G starts after H."""


BY_HAND = replace(
    IN_TURN,
    nodes=tuple(map(Node, "ABC")),
    groups=(Group("G", (ALONE,), auto_start=False),),
    group_sets=(),
    dynamic_quorum=False,
)
"""G waits for the operator."""


def cluster(
    nodes: str, *resources: Resource, fencing: bool = False, volumes: tuple[str, ...] = ()
) -> Cluster:
    return Cluster(
        "by hand",
        tuple(Node(name) for name in nodes),
        NodeMajority(),
        groups=(Group("G", resources, failover_threshold=0),),
        volumes=volumes,
        fencing=fencing,
        version=WindowsVersion.WINDOWS_2008,
    )


ISOLATING = replace(
    cluster("ABC", MACHINE, volumes=("V1",)),
    version=WindowsVersion.WINDOWS_2022,
    dynamic_quorum=False,
)
"""A machine on a shared volume, which an isolated node loses."""

RIVALS = replace(
    cluster("ABC", ALONE),
    groups=(
        Group("G", (ALONE,), anti_affinity=("web",)),
        Group("H", (replace(ALONE, name="other"),), anti_affinity=("web",)),
    ),
)
KEPT_APART = replace(RIVALS, nodes=(Node("A"), Node("B")), enforced_anti_affinity=True)
ON_A_ONLY = cluster("ABC", replace(ALONE, possible_owners=("A",)))

WANDERING = replace(
    cluster("AB", replace(ALONE, restart_threshold=1)),
    groups=(Group("G", (replace(ALONE, restart_threshold=1),)),),
)


ONE_LEFT = replace(cluster("AB", ALONE), groups=(Group("G", (ALONE,), failover_threshold=1),))


def preferring(*owners: str, window: Window | None = None) -> Cluster:
    failback = FailbackPolicy.WINDOW if window else FailbackPolicy.IMMEDIATE
    group = Group("G", (ALONE,), owners, failback=failback, window=window)
    return replace(cluster("ABC", ALONE), groups=(group,))


SAFETY = [
    # The disk fails, the application starts.
    (
        Mutant.STARTS_UNSUPPORTED,
        cluster("AB", DISK, ON_DISK),
        properties.online_needs_dependencies,
        2,
    ),
    # A move begins, the application stops, the disk stops while it is stopping.
    (Mutant.STOPS_AT_ONCE, cluster("AB", DISK, ON_DISK), properties.offline_in_reverse, 3),
    # The disk fails.
    (
        Mutant.KEEPS_DEPENDENTS,
        cluster("AB", DISK, ON_DISK),
        properties.online_needs_dependencies,
        1,
    ),
    (Mutant.DEPENDS_ON_ITSELF, cluster("AB", DISK, ON_DISK), properties.acyclic, 0),
    # A move begins, the group is transferred, it starts.
    (Mutant.TRANSFERS_EARLY, cluster("AB", ALONE), properties.one_owner, 3),
    # A crashes, B takes over, it starts there.
    (Mutant.IGNORES_POSSIBLE_OWNERS, ON_A_ONLY, properties.right_owner, 3),
    # It fails, a failover begins although none is allowed.
    (Mutant.IGNORES_THRESHOLD, cluster("AB", ALONE), properties.threshold_respected, 2),
    # A crashes, B takes over beside the other group although C is free.
    (Mutant.IGNORES_ANTI_AFFINITY, RIVALS, properties.anti_affinity, 2),
    # It fails, a failover begins, it is transferred beside the other group, and starts.
    (Mutant.STARTS_BESIDE, KEPT_APART, properties.anti_affinity, 4),
    # An outage, the cluster forms, a move begins, the group is transferred, it starts.
    (Mutant.LEAVES_RESOURCES_RUNNING, cluster("AB", ALONE), properties.one_owner, 5),
    # A move begins, the machine stops, it is off.
    (
        Mutant.SHUTS_DOWN_MACHINES,
        cluster("AB", MACHINE, volumes=("V1",)),
        properties.planned_keeps_memory,
        3,
    ),
    # The volume is lost, the machine starts.
    (
        Mutant.DISK_STAYS_BEHIND,
        cluster("AB", MACHINE, volumes=("V1",)),
        properties.vm_has_disk,
        2,
    ),
    # A is cut off, B takes over, it starts.
    (Mutant.NO_RESERVATION, cluster("ABC", DISK), properties.no_dual_activity, 3),
    (Mutant.DOES_NOT_FENCE, cluster("ABC", ALONE, fencing=True), properties.no_dual_activity, 3),
    # A is cut off and isolated, B takes over when its time is over, the machine starts there.
    (Mutant.KEEPS_FILES, ISOLATING, properties.isolated_machine_runs_once, 4),
    # It fails once, which is tolerated, and a failover begins.
    (Mutant.FAILS_OVER_AT_ONCE, WANDERING, step_properties.failover_needs_cause, 2),
    # It fails, and starts.
    (Mutant.RESTARTS_FOR_EVER, cluster("AB", ALONE), step_properties.restarts_limited, 2),
    # B is paused, the group is moved there.
    (Mutant.IGNORES_PAUSE, cluster("AB", ALONE), step_properties.paused_takes_nothing, 2),
    (Mutant.KEEPS_DRAINED, cluster("AB", ALONE), step_properties.drain_empties, 1),
    # A crashes, B takes over, A returns, at noon.
    (
        Mutant.IGNORES_WINDOW,
        preferring("A", window=Window(22, 5)),
        step_properties.failback_by_policy,
        4,
    ),
    # B is paused and resumed, and called back to.
    (Mutant.GOES_BACK_TO_ANY, preferring("A", "B"), step_properties.failback_by_policy, 3),
    # A crashes and returns.
    (Mutant.FORGETS_RETURNS, preferring("A"), step_properties.returns_remembered, 2),
    # A crashes, C takes over.
    (Mutant.TAKES_LAST, preferring("A"), step_properties.next_owner, 2),
    # One of two fails.
    (Mutant.COUNTS_FOR_ALL, cluster("AB", ALONE, DISK), memory.failures_counted, 1),
    # It fails, and starts again.
    (Mutant.START_CLEARS_COUNT, WANDERING, memory.failures_counted, 2),
    # It fails, A crashes, B takes over.
    (Mutant.KEEPS_COUNTS, WANDERING, memory.failures_counted, 3),
    # B crashes and returns.
    (Mutant.ANY_RETURN_CALLS, preferring("A"), memory.failback_needs_cause, 2),
    # A is paused, crashes and returns.
    (Mutant.REBOOT_RESUMES, cluster("ABC", ALONE), memory.pause_lasts, 3),
    # One of two is taken offline, and brought online again.
    (Mutant.FORGETS_COMMANDS, cluster("AB", ALONE, DISK), memory.commands_remembered, 2),
    # The disk fails, the application is brought online.
    (Mutant.BRINGS_ALONE, cluster("AB", DISK, ON_DISK), memory.commands_remembered, 2),
    # It fails, starts again, and A is cut off.
    (
        Mutant.FORGETS_PENDING,
        cluster("AB", replace(ALONE, restart_threshold=1)),
        memory.stale_remembered,
        3,
    ),
    # A move begins, the machine stops, it is saved, and the group is transferred.
    (
        Mutant.LOSES_SAVED,
        cluster("AB", MACHINE, volumes=("V1",)),
        memory.saved_is_restored,
        4,
    ),
    # The owner crashes, and whoever takes the group over would start it.
    (Mutant.STARTS_UNTOLD, BY_HAND, memory.started_by_hand, 2),
    # An outage, the cluster forms, and it starts before the other.
    (Mutant.STARTS_OUT_OF_TURN, IN_TURN, step_properties.starts_in_turn, 3),
    # It fails, and is moved.
    (Mutant.MOVES_AFTERWARDS, cluster("AB", ALONE), group_conditions.incident_comes_last, 2),
    # It is online at the start, and cannot fail.
    (Mutant.NEVER_FAILS, cluster("AB", ALONE), group_conditions.incident_can_happen, 0),
    # It fails, is moved to C, and is transferred to B.
    (Mutant.GOES_ASTRAY, cluster("ABC", ALONE), step_properties.moves_arrive, 3),
]

SUBNETS = replace(
    cluster("AB", ALONE),
    nodes=(Node("A", subnets=("north",)), Node("B", subnets=("south",))),
    groups=(
        Group(
            "G",
            (
                Resource("north ip", ResourceKind.ADDRESS, subnet="north"),
                Resource("south ip", ResourceKind.ADDRESS, subnet="south"),
                Resource(
                    "name", ResourceKind.NETWORK_NAME, Dependency((("north ip", "south ip"),))
                ),
            ),
        ),
    ),
)
"""A network name with a different address on each node."""

IN_THE_END = [
    # A crashes, and nobody takes over.
    (Mutant.LEAVES_LOST, cluster("ABC", ALONE), progress_properties.completes, 1),
    # An outage, the cluster forms, and nothing is started.
    (Mutant.NEVER_STARTS, cluster("AB", ALONE), progress_properties.completes, 2),
    # It fails once, the period passes, and nothing happens any more.
    (Mutant.NEVER_RESTARTS, WANDERING, progress_properties.completes, 2),
    # A crashes, B takes over, A returns; nothing else is wanted, so nothing happens any more.
    (Mutant.NO_FAILBACK, preferring("A"), progress_properties.failback_happens, 4),
    # A is drained, and the resource begins to stop.
    (Mutant.PENDS_FOR_EVER, cluster("AB", ALONE), progress_properties.no_stuck_pending, 2),
    # It fails, and nothing happens any more.
    (Mutant.ONE_FAILOVER_FEWER, ONE_LEFT, step_properties.failover_happens, 1),
    (Mutant.KEEPS_ADDRESS, SUBNETS, progress_properties.served_again, 7),
]
"""What infinite runs show, and the length of the shortest one."""


def hour() -> float:
    return 3600.0


def model_of(of: Cluster, mutant: Mutant) -> Groups:
    """The model with the real rules, and with assumptions that allow to see the broken one."""
    detection = Detection.EVENTUAL if mutant in LATE else Detection.INSTANT
    incident = OneFailure() if mutant in {Mutant.MOVES_AFTERWARDS, Mutant.NEVER_FAILS} else None
    return Groups(of, Assumptions(of.group_names, detection, incident=incident))


def test_every_mutant_is_tried_here():
    tried = [mutant for mutant, *_ in (*SAFETY, *IN_THE_END)]
    # A group that wanders for ever takes a long run: tests/system/transforms/test_lassos.py.
    assert sorted(d.name for d in (*tried, Mutant.FORGETS_FAILOVERS)) == sorted(
        d.name for d in Mutant
    )


@pytest.mark.slow
@pytest.mark.parametrize(
    ("mutant", "of", "make", "steps"),
    [*SAFETY, *IN_THE_END],
    ids=lambda value: value.name if isinstance(value, Mutant) else "",
)
def test_a_mutant_is_refuted_at_its_depth_and_the_original_is_proved(mutant, of, make, steps):
    real = model_of(of, mutant)
    broken = mutant.mutate(real)
    claim = make(broken, "G")
    known = induction.inductive(broken.system, broken.system.offered, hour)
    for search in (bmc.find_shortest, system_search.search)[
        : 1 if isinstance(claim, LeadsTo) else 2
    ]:
        found = searched(search, broken.system, claim, steps, hour, known)
        assert isinstance(found, Refuted)
        assert len(found.trace) == steps
        replay_refutation(broken.system, found.trace, claim)
    honest = make(real, "G")
    assert isinstance(searched(bmc.find_shortest, real.system, honest, steps, hour), HoldsTo)
    assert is_proved(real.system, honest)


def is_proved(system: System, claim: Property) -> bool:
    known = induction.inductive(system, system.offered, hour)
    if isinstance(claim, LeadsTo | Ceases):
        return has_measure(system, claim, known)
    return isinstance(proved(induction.prove, system, claim, known, hour), Proved)


def has_measure(system: System, claim: LeadsTo | Ceases, known: tuple[Lemma, ...]) -> bool:
    try:
        ProofChecker(system.definitions).check(progress_obligations(system, claim, known), hour)
    except EvidenceError:
        return False
    return True


@pytest.mark.slow
@pytest.mark.parametrize("mutant", list(Mutant))
def test_a_mutant_is_of_the_same_group_under_the_same_assumptions(mutant):
    of = {d: row[0] for d, *row in (*SAFETY, *IN_THE_END)}.get(mutant, WANDERING)
    model = model_of(of, mutant)
    mutate = mutant.mutate(model)
    assert steps_of(mutate.system) != steps_of(model.system)
    assert mutate.system.variables == model.system.variables
    assert mutate.system.initial == model.system.initial
    assert (mutate.cluster, mutate.assumptions) == (model.cluster, model.assumptions)


def steps_of(system: System) -> dict[str, object]:
    """The text of each action."""
    return {
        action.name: (
            [part.sexpr() for part in action.guard],
            {name: term.sexpr() for name, term in action.updates.items()},
        )
        for action in system.actions
    }


PLAIN = cluster("AB", ALONE)
NOT_THERE = [
    ("nothing depends on another", Mutant.STOPS_AT_ONCE, {}),
    ("nothing to depend on", Mutant.STARTS_UNSUPPORTED, {}),
    ("no dependents", Mutant.KEEPS_DEPENDENTS, {}),
    ("any node may own it", Mutant.IGNORES_POSSIBLE_OWNERS, {}),
    ("nothing is reserved", Mutant.NO_RESERVATION, {}),
    ("nobody fences", Mutant.DOES_NOT_FENCE, {}),
    ("nobody is isolated", Mutant.KEEPS_FILES, {"detection": Detection.EVENTUAL}),
    (
        "nothing runs on unseen",
        Mutant.LEAVES_RESOURCES_RUNNING,
        {"detection": Detection.EVENTUAL},
    ),
    ("nobody pauses", Mutant.IGNORES_PAUSE, {"operator": False}),
    ("nobody drains", Mutant.KEEPS_DRAINED, {"operator": False}),
    ("no failback", Mutant.NO_FAILBACK, {}),
    ("no return to note", Mutant.FORGETS_RETURNS, {}),
    ("no window", Mutant.IGNORES_WINDOW, {}),
    ("no better owner", Mutant.GOES_BACK_TO_ANY, {}),
    ("no group to avoid", Mutant.IGNORES_ANTI_AFFINITY, {}),
    ("nobody to be kept apart from", Mutant.STARTS_BESIDE, {}),
    ("no group to start after", Mutant.STARTS_OUT_OF_TURN, {}),
    ("no machine", Mutant.SHUTS_DOWN_MACHINES, {}),
    ("no machine with a disk", Mutant.DISK_STAYS_BEHIND, {}),
    ("no client", Mutant.KEEPS_ADDRESS, {}),
    ("no failover", Mutant.ONE_FAILOVER_FEWER, {}),
    ("no call home", Mutant.ANY_RETURN_CALLS, {}),
    ("nobody is paused", Mutant.REBOOT_RESUMES, {"operator": False}),
    ("nobody commands", Mutant.FORGETS_COMMANDS, {"operator": False}),
    ("nothing needs anything", Mutant.BRINGS_ALONE, {}),
    ("nobody goes on", Mutant.FORGETS_PENDING, {}),
    ("nothing to save", Mutant.LOSES_SAVED, {}),
    ("it starts by itself", Mutant.STARTS_UNTOLD, {}),
]


@pytest.mark.slow
@pytest.mark.parametrize(("mutant", "assumed"), [row[1:] for row in NOT_THERE])
def test_a_rule_that_is_not_there_cannot_be_broken(mutant, assumed):
    with pytest.raises(ValueError, match=mutant.sentence):
        mutant.mutate(Groups(PLAIN, Assumptions(("G",), **assumed)))


@pytest.mark.slow
def test_a_rule_is_broken_for_every_group_that_it_has_a_part_in():
    """Only one of the two groups has dependencies. Breaking the rule about them changes that group
    and not the other."""
    of = replace(
        RIVALS, groups=(replace(RIVALS.groups[0], resources=(DISK, ON_DISK)), RIVALS.groups[1])
    )
    model = Groups(of, Assumptions(("G", "H")))
    before, after = (steps_of(m.system) for m in (model, Mutant.STOPS_AT_ONCE.mutate(model)))
    assert {name for name in before if before[name] != after[name]} == {"stop: group.G"}
    both = steps_of(Mutant.RESTARTS_FOR_EVER.mutate(model).system)
    changed = {name for name in before if before[name] != both[name]}
    assert changed == {"start: group.G", "start: group.H"}


@pytest.mark.slow
def test_no_module_of_the_model_imports_the_mutants():
    """The files of the model contain only the rules."""
    (folder,) = quorate.families.windows.groups.__path__
    knowing = {
        file.name
        for file in (*Path(folder).glob("*.py"), *Path(folder).glob("rules/*.py"))
        for node in ast.walk(ast.parse(file.read_text(encoding="utf-8")))
        if isinstance(node, ast.ImportFrom)
        and node.module is not None
        and node.module.endswith(".mutants")
    }
    assert knowing == {"__init__.py"}
