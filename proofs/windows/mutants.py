"""Every claim can fail: it is refuted if a rule is broken on purpose.

A mutant is a property of the rules and the claim, not of a cluster. So each is tried on one small
cluster where breaking the rule has a consequence. A claim without a mutant would prove nothing.
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path

from quorate.checker.claim import Claim, Expectation, named
from quorate.checker.model import Mutant
from quorate.families.windows import groups, membership
from quorate.families.windows.claims import claims_about, claims_if_rules_yield
from quorate.families.windows.config import Fault, Requirements
from quorate.families.windows.membership.claims.crashes import survives_in_a_row
from quorate.families.windows.membership.claims.steps import StepsScenario, survives_steps
from quorate.families.windows.membership.claims.survival import survivability, survives_witness_host
from quorate.families.windows.membership.simulation.script import Script
from quorate.families.windows.membership.simulation.script_model import ScriptModel
from quorate.families.windows.readers import Imported, read_cluster

M, G = membership.Mutant, groups.Mutant

MUTANTS = (
    # claim, cluster on which it is tried, rules that are broken one at a time
    ("no-split-brain", "two-nodes", M.HALF_IS_ENOUGH, M.VOTES_OF_THE_LIVING, M.RUNS_WITHOUT_QUORUM),
    ("no-split-brain", "two-nodes-share", M.WITNESS_COUNTS_TWICE),
    ("no-split-brain", "two-nodes-disk", M.WITNESS_COUNTS_TWICE),
    ("no-split-brain", "three-nodes", M.COUNTS_NEIGHBOURS),
    ("no-minority-rule", "two-nodes", M.RUNS_WITHOUT_QUORUM, M.HALF_IS_ENOUGH),
    ("no-partition-in-time", "three-nodes", M.COMMITS_WITHOUT_MAJORITY),
    ("no-partition-in-time", "two-nodes-share", M.SHARE_TAG_IGNORED),
    ("no-partition-in-time", "two-nodes-disk", M.DISK_COPY_IGNORED),
    ("commits-build-on-latest", "three-nodes", M.COMMITS_WITHOUT_MAJORITY),
    ("commits-build-on-latest", "two-nodes-share", M.SHARE_TAG_IGNORED),
    ("no-partition-in-time", "small/three-nodes-2012-r2", M.ADJUSTS_BY_A_MINORITY),
    ("commits-build-on-latest", "small/three-nodes-2012-r2", M.ADJUSTS_TO_A_MINORITY),
    ("joiner-is-current", "three-nodes", M.JOINER_KEEPS_REPLICA),
    ("changes-are-given", "two-nodes-share", M.FORMS_AS_NEWEST),
    ("faults-take-effect", "three-nodes", M.CRASHES_IN_PASSING),
    ("witness-remembers", "two-nodes-disk", M.WITNESS_NOT_WRITTEN),
    ("force-outranks", "three-nodes", M.FORCED_OUTRANKS_NOBODY),
    ("members-connected", "three-nodes", M.JOINS_STRANGERS),
    ("force-ends", "two-nodes", M.FORCED_FOR_EVER),
    ("force-ends", "two-nodes-share", M.FORCED_FOR_EVER),
    ("force-ends", "small/three-nodes-2012-r2", M.FORCED_FOR_EVER),
    ("forced-side-wins", "small/three-nodes-2012-r2", M.PREVENTED_FORM),
    ("overruled-side-gives-way", "small/three-nodes-2012-r2", M.NEVER_GIVES_WAY),
    ("only-with-disk", "disk-only", M.JOINS_WITHOUT_DISK),
    ("planned-stop-keeps-quorum", "three-nodes", M.STOPS_WITHOUT_ASKING),
    (
        "tie-is-broken",
        "small/two-sites-2012-r2",
        M.VOTES_OF_THE_LIVING,
        M.RUNS_WITHOUT_QUORUM,
        M.STOPS_ON_ANY_LOSS,
    ),
    ("tie-is-broken", "small/two-sites-2019", M.WITNESS_COUNTS_TWICE),
    ("last-man-stands", "small/two-sites-2019", M.STOPS_ON_ANY_LOSS),
    ("last-man-stands-by-plan", "small/three-nodes-2012-r2", M.STOPS_ON_ANY_LOSS),
    ("witness-is-taken", "two-nodes-share", M.LEAVES_WITNESS),
    ("recovers", "two-nodes", M.DOES_NOT_LISTEN),
    ("all-join", "three-nodes", M.NEVER_JOINS),
    ("survives-crash(1)", "three-nodes", M.STOPS_ON_ANY_LOSS),
    ("survives-at-once(2)", "small/four-nodes-2022", M.STOPS_ON_ANY_LOSS),
    ("survives-isolation(1)", "three-nodes", M.STOPS_ON_ANY_LOSS),
    ("survives-witness(1)", "two-nodes-disk", M.STOPS_ON_ANY_LOSS),
    ("survives-partition(1)", "three-nodes", M.STOPS_ON_ANY_LOSS),
    ("survives-any-two-faults", "five-nodes", M.STOPS_ON_ANY_LOSS),
    ("survives-two-harmless-faults", "four-two-sites-share", M.STOPS_ON_ANY_LOSS),
    ("survives-planned-stop-then-reboot", "five-nodes", M.STOPS_ON_ANY_LOSS),
    ("survives-site(1)", "four-two-sites-third-share", M.STOPS_ON_ANY_LOSS),
    ("survives-risk(Rack 1)", "four-two-sites-third-share", M.STOPS_ON_ANY_LOSS),
    ("can-run-after-cut(Main - DR)", "small/manual-site", M.RUNS_WITHOUT_QUORUM),
    ("can-run-after-partition(1)", "small/manual-site", M.RUNS_WITHOUT_QUORUM),
    ("can-run-after-risk(Router)", "small/manual-site", M.RUNS_WITHOUT_QUORUM),
    ("can-run-after-isolation(2)", "small/stretched-storage", M.RUNS_WITHOUT_QUORUM),
    ("survives-freeze", "small/partial-faults", M.STOPS_ON_ANY_LOSS),
    ("survives-stalled-disk", "small/partial-faults", M.STOPS_ON_ANY_LOSS),
    ("survives-cut", "small/partial-faults", M.STOPS_ON_ANY_LOSS),
    ("survives-kill", "small/partial-faults", M.STOPS_ON_ANY_LOSS),
    ("no-dual-activity-after-freeze", "small/partial-faults", G.NO_RESERVATION),
    ("acyclic", "web-pair", G.DEPENDS_ON_ITSELF),
    ("online-needs-dependencies", "web-pair", G.STARTS_UNSUPPORTED, G.KEEPS_DEPENDENTS),
    ("offline-in-reverse", "web-pair", G.STOPS_AT_ONCE),
    ("no-lost-write", "file-server", G.STOPS_AT_ONCE),
    ("no-stuck-pending", "web-pair", G.PENDS_FOR_EVER),
    ("right-owner", "small/possible-owners", G.IGNORES_POSSIBLE_OWNERS),
    ("one-owner", "small/fenced-web", G.DOES_NOT_FENCE, G.TRANSFERS_EARLY),
    ("one-owner", "small/address-on-disk", G.NO_RESERVATION),
    ("threshold-respected", "web-pair", G.IGNORES_THRESHOLD),
    ("no-ping-pong", "web-pair", G.FORGETS_FAILOVERS),
    ("completes", "web-pair", G.NEVER_STARTS, G.NEVER_RESTARTS),
    ("comes-back-after-crash", "web-pair", G.LEAVES_LOST, G.NEVER_STARTS),
    ("comes-back-after-failure", "web-pair", G.NEVER_RESTARTS),
    ("not-left-failed", "web-pair", G.ONE_FAILOVER_FEWER),
    ("can-be-drained", "web-pair", G.KEEPS_DRAINED, G.PENDS_FOR_EVER),
    ("starts-in-turn", "small/start-order", G.STARTS_OUT_OF_TURN),
    ("never-together", "hyper-v", G.IGNORES_ANTI_AFFINITY),
    ("never-together", "small/kept-apart", G.STARTS_BESIDE),
    ("failback-happens", "failback-at-night", G.NO_FAILBACK),
    ("failover-needs-cause", "web-pair", G.FAILS_OVER_AT_ONCE),
    ("restarts-limited", "web-pair", G.RESTARTS_FOR_EVER),
    ("paused-takes-nothing", "web-pair", G.IGNORES_PAUSE),
    ("drain-empties", "web-pair", G.KEEPS_DRAINED),
    ("failback-by-policy", "failback-at-night", G.IGNORES_WINDOW, G.GOES_BACK_TO_ANY),
    ("returns-remembered", "failback-at-night", G.FORGETS_RETURNS),
    ("next-owner", "failback-at-night", G.TAKES_LAST),
    ("next-owner", "small/by-site", G.IGNORES_POSSIBLE_OWNERS),
    ("next-owner-if-strict", "small/affinity-rule", G.STARTS_BESIDE),
    ("moves-arrive", "failback-at-night", G.GOES_ASTRAY),
    ("anti-affinity", "print-server", G.IGNORES_ANTI_AFFINITY),
    ("anti-affinity", "small/by-site", G.IGNORES_ANTI_AFFINITY),
    ("data-in-reach", "small/stretched-storage", G.IGNORES_POSSIBLE_OWNERS),
    ("can-run-without-site", "small/owners-by-site", G.IGNORES_POSSIBLE_OWNERS),
    ("vm-runs-once", "hyper-v", G.NO_RESERVATION, G.TRANSFERS_EARLY),
    ("vm-has-disk", "hyper-v", G.DISK_STAYS_BEHIND),
    ("planned-keeps-memory", "small/quick-migration", G.SHUTS_DOWN_MACHINES),
    ("one-answers", "small/fenced-web", G.DOES_NOT_FENCE, G.TRANSFERS_EARLY),
    ("one-answers", "small/address-on-disk", G.NO_RESERVATION),
    ("answers-from-owner", "small/fenced-web", G.DOES_NOT_FENCE, G.TRANSFERS_EARLY),
    ("served-again", "web-pair", G.NEVER_STARTS),
    ("served-again", "small/two-subnets", G.KEEPS_ADDRESS),
    (
        "failures-counted",
        "web-pair",
        G.COUNTS_FOR_ALL,
        G.START_CLEARS_COUNT,
        G.KEEPS_COUNTS,
    ),
    ("failover-happens", "web-pair", G.ONE_FAILOVER_FEWER),
    ("failback-needs-cause", "small/one-home", G.ANY_RETURN_CALLS),
    ("pause-lasts", "web-pair", G.REBOOT_RESUMES),
    ("commands-remembered", "web-pair", G.FORGETS_COMMANDS, G.BRINGS_ALONE),
    ("saved-is-restored", "small/quick-migration", G.LOSES_SAVED),
    ("started-by-hand", "small/by-hand", G.STARTS_UNTOLD),
    ("stale-remembered", "web-pair", G.FORGETS_PENDING),
    ("no-dual-activity", "file-server", G.NO_RESERVATION),
)


def read(file: str) -> Imported:
    return read_cluster(Path(__file__).parents[1] / "clusters" / f"{file}.toml")


@cache
def claims_in(file: str) -> tuple[Claim, ...]:
    imported = read(file)
    return claims_about(imported.cluster, imported.requirements)


def mutated(claim: Claim, *mutants: Mutant) -> Claim:
    """Give a claim its mutants. It must hold without them, or they would show nothing."""
    return replace(claim, expectation=Expectation.HOLDS, mutants=mutants)


@dataclass(frozen=True)
class InScript:
    """Breaks a membership rule in the model that follows what-if steps."""

    name: str
    sentence: str

    def mutate(self, script: Script) -> Script:
        class BrokenScript(Script):
            model = ScriptModel(M[self.name].mutate(script.membership))

        return BrokenScript(script.cluster, script.steps)


def unlisted_claims() -> Iterator[Claim]:
    """Yield the claims that no small file in clusters/ asks for."""
    pair, trio = read("two-nodes-share").cluster, read("small/three-nodes-share-2019").cluster
    stops = M.STOPS_ON_ANY_LOSS
    # With a second path, the other node would take the witness, so the mutant would lose nothing.
    near_share = replace(pair.witness, reached_by=pair.node_names[:1])
    one_path = replace(pair, name="Pair with one path", witness=near_share)
    clusters = {
        Fault.LINK: pair,
        Fault.REBOOT: pair,
        Fault.PLANNED_STOP: pair,
        Fault.PATH: one_path,
    }
    for fault, cluster in clusters.items():
        claims = survivability(cluster, Requirements(in_order=((fault,),)))
        yield mutated(named(claims, f"survives-{fault.value}")[0], stops)
    yield mutated(survives_in_a_row(trio, 2), stops)

    share = replace(trio.witness, on_node=trio.node_names[-1])
    with_own_share = replace(trio, name="Three with their own share", witness=share)
    yield mutated(survives_witness_host(with_own_share), stops)

    steps = StepsScenario(pair, "one crash", ("crash SQL-A",))
    yield mutated(survives_steps(steps), InScript(stops.name, stops.sentence))

    # Only the role's owners vote, so one of them is left for as long as the cluster has quorum.
    two_crashes = claims_about(read("small/manual-site").cluster, Requirements(crash=2))
    yield mutated(named(two_crashes, "can-run-after-crash")[0], M.RUNS_WITHOUT_QUORUM)

    web = read("web-pair").cluster
    yielding = claims_if_rules_yield(web, web.group_names)
    yield mutated(named(yielding, "comes-back-after-crash-if-rules-yield")[0], G.LEAVES_LOST)


CLAIMS = (
    # Of several groups, the first is enough.
    *(mutated(named(claims_in(file), name)[0], *broken) for name, file, *broken in MUTANTS),
    *unlisted_claims(),
)
