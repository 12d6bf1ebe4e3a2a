"""The groups in clusters/ move to the right node, start if they can, and fail back by policy.

A failover stops the resources, moves the group, and starts the resources again. Failback is the
fourth step. ordering.py proves the order of stopping and starting, and NAMES lists the other
properties. `quorate explain NAME` prints a property with all of its conditions.

These files are in model/quorate/families/windows/groups/:

    rules     rules/failover.py (`begin_failover`, `transfer`, `take_over`) and rules/failback.py
    formulas  claims/properties.py, claims/step_properties.py and claims/progress_properties.py
    lemmas    proof.py, and ranking.py for liveness
"""

from pathlib import Path

from quorate.checker.claim import named
from quorate.families.windows.groups.claims.catalogue import claims_about_groups
from quorate.families.windows.readers import read_clusters

NAMES = (
    # When a group leaves
    "failover-needs-cause",  # A group fails over only after a resource or its owner has failed.
    "restarts-limited",  # A resource restarts in place only as often as its threshold allows.
    "threshold-respected",  # A group fails over only as often as its threshold allows.
    "no-ping-pong",  # Within one failover period, a group eventually stops moving.
    "drain-empties",  # A group leaves a drained node if another node can take it.
    # Where it goes
    "next-owner",  # A group moves to the next node in its list that can take it.
    "right-owner",  # A group is active only on a member that may own it.
    "anti-affinity",  # A group avoids the nodes of its anti-affinity class if it has a choice.
    "paused-takes-nothing",  # A paused node receives no group while another node is available.
    "moves-arrive",  # An undisturbed planned move ends on the chosen node.
    # Whether it starts
    "completes",  # Once failures stop, every resource that should and can run comes online.
    # Whether it returns
    "failback-by-policy",  # A group fails back only in its window, to its best available owner.
    "returns-remembered",  # The cluster does not forget that a preferred owner has returned.
    "failback-happens",  # A group eventually fails back if nothing else fails.
)

OF_GROUPS = (
    claim
    for imported in read_clusters(Path(__file__).parent / "clusters")
    for claim in claims_about_groups(imported.cluster)
)
CLAIMS = named(OF_GROUPS, *NAMES)
