"""The claims that a cluster survives the faults that its file promises: several of one kind,
several in a given order, or any two of different kinds. Each fault waits until the cluster has
reacted to the one before."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, assert_never

from quorate.checker.claim import Claim, Expectation, Topic
from quorate.checker.faults import any_fault
from quorate.families.windows.config import (
    COUNTED,
    MOST_FAULTS,
    Cluster,
    Fault,
    Requirements,
    WayOfIsolated,
    WitnessKind,
)
from quorate.families.windows.counting.lone_faults import (
    a_site_may_stop_it_after_a_crash,
    may_stop_alone,
    sites_that_stop_it,
)
from quorate.families.windows.membership.assumptions import UNLIMITED, Assumptions, Faults
from quorate.families.windows.membership.claims import covers, properties
from quorate.families.windows.membership.claims.claimed_cluster import (
    SOURCE,
    assumed_of_pool,
    what_is_lost,
    what_runs,
)
from quorate.families.windows.membership.claims.crashes import settling, survives_at_once
from quorate.families.windows.membership.claims.last_man import FEW
from quorate.families.windows.membership.claims.names import SURVIVES, ClaimName
from quorate.families.windows.membership.claims.properties import MAJORITY
from quorate.families.windows.membership.claims.refused_stops import sometimes_refused, why_refused
from quorate.families.windows.membership.claims.shared_risks import survives_risks
from quorate.families.windows.membership.explanation.violations import Violation
from quorate.families.windows.membership.labels import ActionLabel, path_of
from quorate.families.windows.membership.scenario import MembershipScenario
from quorate.system import action_name
from quorate.text import enumerated, written

ANY_TWO = ClaimName.SURVIVES_ANY_TWO_FAULTS.value
"""The name of the claim if the file promises it. Otherwise the claim leaves out faults that stop
the cluster alone, and needs another name, so that nobody takes it for the promise."""

TWO_HARMLESS_BUT_OF_SITES = ClaimName.SURVIVES_TWO_HARMLESS_FAULTS_BUT_OF_SITES.value
TWO_HARMLESS = ClaimName.SURVIVES_TWO_HARMLESS_FAULTS.value

PAIR = 2

MANY = 16
"""With more nodes than this, a site failure combined with another fault takes minutes to decide."""


@dataclass(frozen=True)
class _Kind:
    """The words that claims use for one fault of this kind and for several, and the action label of
    its steps. Sentences add the `caveat` to one fault; questions do not."""

    once: str
    often: str
    label: ActionLabel
    caveat: str = ""

    @property
    def one(self) -> str:
        return f"1 {self.once}{self.caveat}"

    @property
    def with_article(self) -> str:
        return f"{'an' if self.once[0] in 'aeiou' else 'a'} {self.once}"


KINDS: Mapping[Fault, _Kind] = {
    Fault.CRASH: _Kind("node crash", "node crashes, one after another", ActionLabel.CRASH),
    Fault.REBOOT: _Kind("reboot", "reboots", ActionLabel.CRASH, " of a node (never refused)"),
    Fault.PLANNED_STOP: _Kind(
        "planned stop", "planned stops", ActionLabel.PLANNED_STOP, " of a node (if not refused)"
    ),
    Fault.ISOLATION: _Kind(
        "isolated node",
        "nodes isolated, one after another",
        ActionLabel.ISOLATION,
    ),
    Fault.PARTITION: _Kind("network partition", "network partitions", ActionLabel.PARTITION),
    Fault.LINK: _Kind(
        "failure of a single connection", "failures of single connections", ActionLabel.LINK_FAILURE
    ),
    Fault.WITNESS: _Kind(
        "loss of the witness", "losses of the witness", ActionLabel.WITNESS_FAILURE
    ),
    Fault.PATH: _Kind(
        "lost path to the witness", "lost paths to the witness", ActionLabel.PATH_FAILURE
    ),
    Fault.SITE: _Kind(
        "failure of a whole site", "failures of a whole site", ActionLabel.SITE_FAILURE
    ),
}


def survivability(cluster: Cluster, requirements: Requirements) -> Iterator[Claim]:
    """Every claim about survival that the promise asks of `cluster`."""
    requirements = _of_sites(cluster, requirements)
    for fault in COUNTED:
        times = min(requirements.times(fault), most(fault, cluster))
        if times > 0:
            claim = survives_often(cluster, fault, times)
            insisted = requirements.insists_on_isolation
            yield replace(claim, expectation=Expectation.HOLDS) if insisted else claim
    yield from _asked_for_groups(cluster, requirements)
    crashes = min(requirements.crash, len(cluster.nodes))
    if crashes > 1 and cluster.votes_change:
        # The promise is about crashes one after another. If they happen at once, the answer may
        # differ, and the user should know.
        yield replace(survives_at_once(cluster, crashes), expectation=Expectation.OPEN)
    for faults in requirements.in_order:
        if all(most(fault, cluster) for fault in faults):
            yield _survives_in_order(cluster, faults)
    yield from _patching_of_pool(cluster, requirements)
    yield from survives_risks(cluster, requirements)
    yield from _any_two(cluster, requirements)


def of_sequences(cluster: Cluster, requirements: Requirements) -> Iterator[Claim]:
    """The claims about required sequences that the roles must survive too.

    Partitions are left out, because `role_claims` covers any number of them.
    """
    requirements = _of_sites(cluster, requirements)
    for fault in (Fault.CRASH, Fault.ISOLATION, Fault.SITE):
        times = min(requirements.times(fault), most(fault, cluster))
        if times > 1:
            yield replace(survives_often(cluster, fault, times), expectation=Expectation.HOLDS)
    for faults in requirements.in_order:
        if all(most(fault, cluster) for fault in faults):
            yield _survives_in_order(cluster, faults)
    if requirements.any_two:
        yield from _any_two(cluster, requirements)


def _patching_of_pool(cluster: Cluster, requirements: Requirements) -> Iterator[Claim]:
    """If the storage needs every node, keeping the cluster's quorum does not make patching safe."""
    pool, reboot = cluster.storage_pool, (Fault.REBOOT,)
    if pool is None or reboot in requirements.in_order:
        return
    if pool.needed(witness=cluster.witness is not None) == len(cluster.nodes) > 1:
        yield _survives_in_order(cluster, reboot)


def _of_sites(cluster: Cluster, requirements: Requirements) -> Requirements:
    """Nobody expects a cluster to survive the loss of its only site, unless the file says so."""
    if cluster.is_in_one_site and not (
        requirements.is_written(Fault.SITE) or _site_for_groups(cluster)
    ):
        return replace(requirements, site=0)
    return requirements


def _site_for_groups(cluster: Cluster) -> bool:
    """The file promises that some group survives the loss of a site."""
    return any(group.promises.insists_on("site") for group in cluster.groups)


def empty_promises(cluster: Cluster, requirements: Requirements) -> Iterator[Claim]:
    """The written promises about faults that cannot happen to `cluster`. They are asked like all
    others, so that the answer says NEVER HAPPENS. That is as expected for a default that the file
    only repeats, except for a site or witness, which the author expects to exist."""
    for fault in COUNTED:
        times = requirements.times(fault)
        if times and requirements.is_written(fault) and not most(fault, cluster):
            is_component = fault in {Fault.SITE, Fault.WITNESS}
            harmless = not is_component and times == Requirements().times(fault)
            expectation = Expectation.NEVER_HAPPENS if harmless else Expectation.HOLDS
            yield replace(survives_often(cluster, fault, times), path=(), expectation=expectation)
    for faults in requirements.in_order:
        if not all(most(fault, cluster) for fault in faults):
            yield replace(_survives_in_order(cluster, faults), path=(), refused=None)


def _asked_for_groups(cluster: Cluster, requirements: Requirements) -> Iterator[Claim]:
    """The claims that decide the conditions of claims about groups: the cluster must survive what a
    group should. These take crashes for granted with dynamic quorum and with a storage pool, and
    the loss of a site always."""
    if cluster.votes_change or cluster.pool is not None:
        promised = {group.crashes_to_survive for group in cluster.groups}
        asked = min(requirements.crash, most(Fault.CRASH, cluster))
        for crashes in sorted(promised - {0, asked}):
            if crashes < len(cluster.may_belong):
                yield survives_often(cluster, Fault.CRASH, crashes)
    if cluster.groups and min(requirements.times(Fault.SITE), most(Fault.SITE, cluster)) > 1:
        yield survives_often(cluster, Fault.SITE, 1)
    if cluster.sites and not requirements.site and _site_for_groups(cluster):
        yield replace(survives_often(cluster, Fault.SITE, 1), expectation=Expectation.OPEN)


def _any_two(cluster: Cluster, requirements: Requirements) -> Iterator[Claim]:
    """Any two faults. If the file does not promise this, faults that may stop the cluster alone are
    left out: they have claims of their own, and would answer this one as well. These are whole
    kinds of fault, or some of the sites."""
    if requirements.any_two is False:
        return
    promised = requirements.any_two is True
    alone, sites = tuple[Fault, ...](), tuple[str, ...]()
    if not promised:
        asked = (fault for fault in COUNTED if requirements.times(fault))
        alone = tuple(fault for fault in asked if may_stop_alone(cluster, fault))
        if Fault.SITE in alone:
            sites = sites_that_stop_it(cluster)
            if len(sites) < len(cluster.sites):
                alone = tuple(fault for fault in alone if fault is not Fault.SITE)
    none: dict[str, Any] = {fault.value: 0 for fault in alone}
    left = replace(requirements, **none)
    different = tuple(any_two(cluster, left))
    if promised or len(different) > 1:
        sites = sites if Fault.SITE in different else ()
        yield _survives_any_two(cluster, different, alone, sites, promised=promised)


def is_broken_by_one(claim: Claim) -> bool:
    """Whether the claim is about a fault that stops the cluster alone: a crash, the loss of the
    witness, or the loss of a site. This is counted from the votes and proves nothing; it spares a
    question when looking for a cluster for which the claim holds."""
    match claim.scenario:
        case MembershipScenario(cluster=cluster, assumptions=assumed, fault_scope=None):
            if claim.make_property is not properties.survives or assumed.in_order or assumed.halt:
                return False
            promised = promised_under(assumed)
            if promised.site and {*sites_that_stop_it(cluster)} - {*assumed.lasting_sites}:
                return True
            return any(
                promised.times(fault) > 0 and may_stop_alone(cluster, fault)
                for fault in (Fault.CRASH, Fault.WITNESS)
            )
        case _:
            return False


def promised_under(assumptions: Assumptions) -> Requirements:
    """The promise that leads to claims with these assumptions."""
    once = {kind.label: fault for fault, kind in KINDS.items() if fault is not Fault.REBOOT}
    order = tuple(_in_turn(once, assumptions))
    counted: dict[str, Any] = {
        fault.value: assumptions.budgets[KINDS[fault].label] or 0 for fault in COUNTED
    }
    together = assumptions.at_most is not UNLIMITED
    in_order = (order,) if order else ()
    return Requirements(
        **counted,
        in_order=in_order,
        any_two=together,
        repeated=frozenset(COUNTED),
    )


def _in_turn(once: Mapping[ActionLabel, Fault], assumptions: Assumptions) -> Iterator[Fault]:
    """The faults in order, with reboots told apart from crashes and planned stops."""
    for label, reboot in assumptions.turns():
        yield Fault.REBOOT if reboot else once[label]


def most(fault: Fault, cluster: Cluster) -> int:
    """How often the fault can happen if nothing is repaired."""
    nodes, witness = len(cluster.nodes), cluster.witness is not None
    match fault:
        case Fault.CRASH | Fault.REBOOT:
            return nodes
        case Fault.PLANNED_STOP:
            return nodes - 1
        case Fault.ISOLATION:
            return nodes if nodes > 1 else 0
        case Fault.PARTITION | Fault.LINK:
            return MOST_FAULTS if nodes > 1 else 0
        case Fault.WITNESS:
            return int(witness)
        case Fault.PATH:
            return nodes if witness else 0
        case Fault.SITE:
            return len(cluster.sites) - len(cluster.sites_not_promised)
        case _:
            assert_never(fault)


def any_two(cluster: Cluster, requirements: Requirements) -> Iterator[Fault]:
    """The faults for the claims about any two: those that the file promises to survive once, and
    some that it never counts. A reboot does no more harm than a crash. A partition may leave no
    vote to spare, so nothing is asked after it. A broken connection costs a node, so it is asked if
    one may be lost. With many nodes, site failures are asked only if that is promised."""
    for fault in Fault:
        if not _is_asked(fault, requirements) or most(fault, cluster) == 0:
            continue
        if requirements.any_two or not _takes_long(cluster, fault):
            yield fault


def _takes_long(cluster: Cluster, fault: Fault) -> bool:
    """Whether checking this fault would be slow. With dynamic quorum, it takes long to find out
    that a site failure and another fault are harmless together."""
    if fault is not Fault.SITE or not cluster.sites:
        return False
    several = cluster.votes_change and len(cluster.nodes) > FEW
    return len(cluster.nodes) > MANY or (several and not a_site_may_stop_it_after_a_crash(cluster))


def _is_asked(fault: Fault, requirements: Requirements) -> bool:
    match fault:
        case Fault.CRASH | Fault.ISOLATION | Fault.WITNESS | Fault.SITE:
            return requirements.times(fault) > 0
        case Fault.LINK:
            return requirements.crash > 0 or requirements.isolation > 0
        case Fault.PLANNED_STOP | Fault.PATH:
            return True
        case Fault.REBOOT | Fault.PARTITION:
            return False
        case _:
            assert_never(fault)


def survives_often(cluster: Cluster, fault: Fault, times: int) -> Claim:
    kind = KINDS[fault]
    path = _path(*settling(cluster, [kind.label] * times))
    may_be_cut_off = fault is Fault.ISOLATION and may_go_on_cut_off(cluster)
    besides = ", and not only on a node that is cut off" if may_be_cut_off else ""
    counted = kind.one if times == 1 else f"{times} {kind.often}"
    asked = kind.with_article if times == 1 else counted
    return replace(
        _survives(cluster, [fault] * times),
        name=f"{SURVIVES}{fault.value}({times})",
        sentence=f"{_survives_words(cluster)} {counted}{_not_promised(cluster, [fault])}{besides}",
        topic=_question(cluster, [fault], f"{asked}{besides}"),
        expectation=Expectation.OPEN if may_be_cut_off else Expectation.HOLDS,
        implies=tuple(f"{SURVIVES}{fault.value}({fewer})" for fewer in range(1, times)),
        path=path,
        shown_along=path if _is_long_way_down(cluster, fault, times) else _fatal(cluster, fault),
    )


def _fatal(cluster: Cluster, fault: Fault) -> tuple[str, ...]:
    """The failure of a site that stops a large cluster, where a search for it takes long."""
    if fault is not Fault.SITE or len(cluster.nodes) <= MANY:
        return ()
    sites = [site for site in sites_that_stop_it(cluster) if site not in cluster.sites_not_promised]
    return tuple(action_name(ActionLabel.SITE_FAILURE, site) for site in sites[:1])


def _is_long_way_down(cluster: Cluster, fault: Fault, times: int) -> bool:
    """All nodes but one crash, of many, without a witness: the run survives only if the last node
    has the vote of the last two."""
    one_is_left = fault is Fault.CRASH and times == len(cluster.nodes) - 1 >= FEW
    return one_is_left and cluster.votes_change and cluster.witness is None


def may_go_on_cut_off(cluster: Cluster) -> bool:
    """Whether an isolated node may keep the cluster running. With two nodes or two voters, or under
    Disk Only, the node that goes on may be one that is cut off from the others but not from the
    witness. Whether this is a problem depends on where its clients are, and it is so in every such
    cluster."""
    witness = cluster.witness
    if witness is None or witness.kind.way_of_isolated is WayOfIsolated.LOST:
        return False
    voters = sum(1 for node in cluster.nodes if node.votes)
    return PAIR in (len(cluster.nodes), voters) or cluster.rule.needs_witness_to_belong


def with_abrupt_reboots(cluster: Cluster, requirements: Requirements) -> Iterator[Claim]:
    """The claims about reboots that hand over no vote. Stored runs and certificates name them."""
    for faults in requirements.in_order:
        if Fault.REBOOT in faults and cluster.votes_change:
            claim = _survives_in_order(cluster, faults, orderly=False)
            abrupt = "a reboot hands over no vote, as if the node crashed"
            parts = tuple(filter(None, (claim.assuming, abrupt)))
            yield replace(claim, assuming=", and ".join(parts), assumptions=parts)


def _survives_in_order(
    cluster: Cluster, faults: tuple[Fault, ...], *, orderly: bool = True
) -> Claim:
    """A reboot is a planned stop that is never refused (rules Q9, Q10). If votes never change,
    that is a crash."""
    kinds = [KINDS[fault] for fault in faults]
    as_stop = orderly and cluster.votes_change
    like = Fault.PLANNED_STOP if as_stop else Fault.CRASH
    steps = [like if fault is Fault.REBOOT else fault for fault in faults]
    order = tuple(KINDS[step].label for step in steps)
    marks = tuple(f is Fault.REBOOT for f, step in zip(faults, steps, strict=True) if step is like)
    reboots = {"shutdowns" if as_stop else "reboots": marks} if any(marks) else {}
    return replace(
        _survives(cluster, steps, in_order=order, **reboots),
        name=SURVIVES + "-then-".join(fault.value for fault in faults),
        first_fault=any_fault(faults[0].value),
        sentence=f"{_survives_words(cluster)} {', then '.join(kind.one for kind in kinds)}"
        + _not_promised(cluster, faults),
        topic=_question(cluster, faults, ", then ".join(kind.with_article for kind in kinds)),
        path=_path(*settling(cluster, order)),
        refused=sometimes_refused if Fault.PLANNED_STOP in faults else None,
        why_never=why_refused if Fault.PLANNED_STOP in faults else None,
    )


def _survives_any_two(
    cluster: Cluster,
    faults: Sequence[Fault],
    alone: Sequence[Fault],
    sites: tuple[str, ...],
    *,
    promised: bool,
) -> Claim:
    """One question about all pairs of faults; a run that refutes it says which two they were. If
    the file does not promise it, the first fault must not stop the cluster by itself. Those that
    may do so are left out: kinds of fault in `alone`, and failures of these `sites`."""
    long = _takes_long(cluster, Fault.SITE) and Fault.SITE not in {*faults, *alone}
    left_out = [KINDS[fault].one for fault in alone]
    left_out += [f"a failure of the site {written(site)}" for site in sites]
    besides = enumerated(left_out)
    labels = [KINDS[fault].label for fault in faults]
    first_two = [
        label for label in (ActionLabel.PLANNED_STOP, ActionLabel.CRASH) if label in labels
    ]
    # Other runs as short may just take every node away, which no design survives.
    usual = (ActionLabel.WITNESS_FAILURE, ActionLabel.CRASH)
    return replace(
        _survives(cluster, faults, at_most=2, lasting_sites=sites),
        name=ANY_TWO if promised else (TWO_HARMLESS_BUT_OF_SITES if long else TWO_HARMLESS),
        sentence=f"{_survives_words(cluster)} any two of these faults"
        + ("" if promised else ", if the first of the two does not stop it alone")
        + f": {', '.join(KINDS[fault].one for fault in faults)}"
        + _not_promised(cluster, faults)
        + (f"; NOT included, because it may stop the cluster alone: {besides}" if besides else "")
        + ("; site failures take long to check, and need any_two = true" if long else ""),
        topic=Topic.survival("any two faults") if promised else "",
        why="a second fault may come before the first is repaired",
        make_property=properties.survives if promised else properties.survives_together,
        expectation=Expectation.HOLDS if promised else Expectation.OPEN,
        path=_path(*first_two) if len(first_two) > 1 else (),
        shown_along=_path(*usual) if not promised and {*usual} <= {*labels} else (),
        depth_bound=4,
    )


def _survives_words(cluster: Cluster) -> str:
    return f"{what_runs(cluster)} without interruption through"


def _question(cluster: Cluster, faults: Sequence[Fault], happening: str) -> str:
    left_out = _sites_left_out(cluster, faults)
    return Topic.survival(f"{happening}{f' ({left_out})' if left_out else ''}")


def _not_promised(cluster: Cluster, faults: Sequence[Fault]) -> str:
    left_out = _sites_left_out(cluster, faults)
    return f"; {left_out}" if left_out else ""


def _sites_left_out(cluster: Cluster, faults: Sequence[Fault]) -> str:
    if Fault.SITE not in faults or not cluster.sites_not_promised:
        return ""
    sites = enumerated([*map(written, cluster.sites_not_promised)])
    return f"NOT included, because failover is manual then: the loss of {sites}"


def _survives(cluster: Cluster, faults: Sequence[Fault], **limits: Any) -> Claim:
    """What all claims about survival have in common. These `faults` may happen."""
    if Fault.SITE in faults:
        lasting = (*limits.get("lasting_sites", ()), *cluster.sites_not_promised)
        limits["lasting_sites"] = tuple(dict.fromkeys(lasting))
    labels = [KINDS[fault].label for fault in faults]
    assumptions = Assumptions(
        faults=Faults.only(label for label in labels if label is not ActionLabel.PLANNED_STOP),
        repairs=False,
        settled=True,
        restarts=False,
        commits=False,
        planned_stop=labels.count(ActionLabel.PLANNED_STOP),
        **limits,
    )
    cut_off = Fault.ISOLATION in faults
    return Claim(
        name="survives",
        sentence=_survives_words(cluster),
        why="clients lose every role when the cluster stops or cannot be reached",
        violation=f"{what_is_lost(cluster)}, except on isolated nodes"
        if cut_off
        else what_is_lost(cluster),
        shown=Violation.STOPPED,
        scenario=MembershipScenario(cluster, assumptions),
        make_property=properties.survives,
        make_cover=covers.all_faults_happened,
        sources=(MAJORITY,) if cluster.pool is None else (MAJORITY, SOURCE),
        assuming=assumed_of_pool(cluster),
        # Between two faults, a node may take a witness that was released.
        depth_bound=2 * len(faults),
    )


def _path(*labels: ActionLabel) -> tuple[str, ...]:
    """The names of the actions; empty if a site fails, since such an action is also named after the
    site."""
    return () if ActionLabel.SITE_FAILURE in labels else path_of(*labels)


# What is certain about a witness on a server that the cluster itself runs: it is lost together with
# the node that runs it at that time (wsfc.md 10, P6). No model knows where the server goes then, so
# all other survival claims stay open.


WITNESS_HOST, ONE_CRASH = ClaimName.SURVIVES_WITNESS_HOST.value, "survives-crash(1)"


def hosted(cluster: Cluster) -> Cluster | None:
    """The cluster with its witness on a node: the one that the file names, or the one with the most
    votes. None if it has no file share witness, as when a file still says where an old one was."""
    if cluster.witness is None or cluster.witness.kind is not WitnessKind.FILE_SHARE:
        return None
    if cluster.witness.on_node is not None:
        return cluster
    heaviest = max(cluster.nodes, key=lambda node: node.votes)
    return cluster.with_witness(replace(cluster.witness, on_node=heaviest.name, site=None))


def survives_witness_host(cluster: Cluster) -> Claim:
    """One node crashes, which may be the one that hosts the witness."""
    assert cluster.witness is not None
    one_crash = Requirements(crash=1, isolation=0, witness=0, site=0, any_two=False)
    survives = next(iter(survivability(cluster, one_crash)))
    host = cluster.witness.on_node
    return replace(
        survives,
        name=WITNESS_HOST,
        sentence=f"{survives.sentence}, even of {host} while it runs the witness's file server",
        assuming=f"the file server of the witness runs on {host}",
    )
