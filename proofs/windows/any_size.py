"""Two partitions never run at once, whatever the number of nodes, unless quorum is forced.

The rules are those that `check` uses for one cluster, built over sets of any number of nodes. A
counterexample has a size, so the mutants of each claim are refuted in a cluster of two nodes.
"""

from quorate.checker.claim import Claim
from quorate.families.windows.config import Cluster
from quorate.families.windows.membership import Mutant
from quorate.families.windows.membership.claims.any_size import examples, split_brain_of_any_size
from quorate.families.windows.membership.claims.catalogue import split_brain


def with_two_nodes(example: Cluster) -> Claim:
    """Both sides of a cut can reach a witness, unless it is on one of them."""
    if example.witness is None or example.witness.on_node is not None:
        return split_brain(example).with_mutants(Mutant.RUNS_WITHOUT_QUORUM)
    return split_brain(example).with_mutants(Mutant.WITNESS_COUNTS_TWICE)


CLAIMS = (*map(split_brain_of_any_size, examples()), *map(with_two_nodes, examples()))
