"""Microsoft's reference architectures satisfy everything that a default `check` requires.

They are the files in architectures/ and some `quorate init` examples. ../README.md has the sources.
"""

from pathlib import Path

import quorate
from quorate.checker.claim import Expectation

EXAMPLES = Path(quorate.__file__).parent / "families" / "windows" / "examples"

FILES = (
    EXAMPLES / "failover-cluster-instance.toml",
    EXAMPLES / "availability-group.toml",
    EXAMPLES / "availability-group-dr.toml",
    EXAMPLES / "hyper-v.toml",
    EXAMPLES / "campus-cluster.toml",
    *sorted((Path(__file__).parent / "architectures").iterdir()),
)

# The other claim files already try the mutants and the properties that hold for every cluster.
CLAIMS = tuple(
    claim.with_mutants()
    for loaded in map(quorate.load, FILES)
    for claim in loaded.family.claims(loaded.config)
    if claim.expectation is Expectation.HOLDS and not claim.is_generic
)
