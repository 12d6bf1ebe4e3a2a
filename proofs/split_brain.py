"""No Windows cluster in clusters/ has a split brain in any quorum mode, unless quorum is forced.

no-split-brain
    Two partitions never run at the same time, whichever nodes, links and witnesses fail and are
    repaired. This assumes that nodes notice a fault at once, and that nobody forces quorum. For any
    two partitions, the formula is `Or(empty(partition), empty(other))`.
no-split-brain-if-forced
    The same formula is refuted once an operator may force quorum.

The proof is by induction. Its lemmas say that a running partition holds a majority of the votes, so
the other nodes cannot form a second one. windows/any_size.py proves this for any number of nodes.

These files are in model/quorate/families/windows/membership/:

    rule      rules/quorum.py (`majority`) and rules/regroup.py (`regroup`)
    formula   claims/properties.py (`no_split_brain`)
    lemmas    proof.py

specs/windows_2008.py has a simpler model with its rules, formula and lemmas in one file.
"""

from pathlib import Path

from quorate.families.windows.membership.claims.catalogue import (
    split_brain,
    split_brain_needs_force,
)
from quorate.families.windows.readers import read_clusters

HERE = Path(__file__).parent / "clusters"
CLUSTERS = [imported.cluster for imported in read_clusters(HERE)]

# Forcing quorum in a larger cluster, or in one with groups, takes longer and shows nothing new.
SMALL = 16

CLAIMS = (
    *map(split_brain, CLUSTERS),
    *(
        split_brain_needs_force(cluster)
        for cluster in CLUSTERS
        if 1 < len(cluster.nodes) <= SMALL and not cluster.groups
    ),
)
