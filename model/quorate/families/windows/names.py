"""How sentences write the names of nodes, sites and the witness, and how those of claims end."""

import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property

from quorate.families.windows.config import Cluster
from quorate.text import (
    LISTED,
    LONGEST,
    capital,
    distinct_forms,
    enumerated,
    escaped,
    quoted,
    shortened,
)


@dataclass(frozen=True)
class OrderedNames:
    """Different names in their configured order. Sets of them are always listed in this order."""

    names: tuple[str, ...]

    @cached_property
    def _forms(self) -> Mapping[str, str]:
        forms = distinct_forms(self.names, lambda text: len(text) <= LONGEST)
        return {name: quoted(form) for name, form in forms.items()}

    @cached_property
    def _position(self) -> Mapping[str, int]:
        return {name: index for index, name in enumerate(self.names)}

    def form(self, name: str) -> str:
        """The name as sentences write it."""
        return self._forms[name]

    def ordered(self, members: Collection[str]) -> list[str]:
        return [name for name in self.names if name in members]

    def by_order(self, sets: Iterable[frozenset[str]]) -> list[frozenset[str]]:
        """Sorts sets of names by their first members. No set may be empty."""
        return sorted(sets, key=lambda members: min(map(self._position.__getitem__, members)))

    def listed(self, members: Collection[str]) -> str:
        """The members in words: "A, B and C". If there are many, "A to M and P", or "A to C, E, G
        and 13 others"."""
        ordered = self.ordered(members)
        if len(ordered) <= LISTED:
            return enumerated([self.form(name) for name in ordered])
        runs = self._runs(ordered)
        words = [self._run(run) for run in runs]
        if len(words) <= LISTED:
            return enumerated(words)
        return enumerated([*words[:3], f"{sum(map(len, runs[3:]))} others"])

    def _runs(self, ordered: Sequence[str]) -> list[list[str]]:
        """Joins three or more names that follow each other, both in the order and by number."""
        runs: list[list[str]] = []
        for name in ordered:
            if runs and self._follows(runs[-1][-1], name):
                runs[-1].append(name)
            else:
                runs.append([name])
        pieces = ([run] if len(run) > 2 else [[name] for name in run] for run in runs)
        return [piece for several in pieces for piece in several]

    def _follows(self, previous: str, name: str) -> bool:
        stem, number = _numbered(previous)
        is_next = self._position[previous] + 1 == self._position[name]
        return is_next and _numbered(name) == (stem, number + 1)

    def _run(self, run: Sequence[str]) -> str:
        first = self.form(run[0])
        return first if len(run) == 1 else f"{first} to {self.form(run[-1])}"


def _numbered(name: str) -> tuple[str, int]:
    """Split a name into its stem and its last number, for which a final letter can stand in."""
    if match := re.search(r"(\d{1,9})(\D*)$", name):
        return name[: match.start()] + match[2], int(match[1])
    return name[:-1], ord(name[-1])


@dataclass(frozen=True)
class ClusterNames:
    """The names of one cluster. Sets of nodes are always listed in the configured order."""

    cluster: Cluster

    @cached_property
    def _nodes(self) -> OrderedNames:
        return OrderedNames(self.cluster.node_names)

    @cached_property
    def _sites(self) -> OrderedNames:
        return OrderedNames(tuple(site.name for site in self.cluster.sites))

    def node(self, name: str) -> str:
        return self._nodes.form(name)

    def site(self, name: str) -> str:
        return self._sites.form(name)

    @property
    def witness(self) -> str:
        """The quoted name of the witness, or an empty string if there is no witness."""
        if self.cluster.witness is None:
            return ""
        name = escaped(self.cluster.witness.name)
        return quoted(shortened(name, lambda text: len(text) <= LONGEST))

    def sentence(self, words: str) -> str:
        """The words with a full stop, and with a capital letter unless they begin with a name."""
        is_name = words.startswith(tuple(f"{form}{end}" for form in self._forms() for end in " ,'"))
        return f"{words if is_name else capital(words)}."

    def _forms(self) -> Iterable[str]:
        """The names that a sentence may begin with."""
        return (*map(self.node, self.cluster.node_names), *filter(None, [self.witness]))

    def ordered(self, members: Collection[str]) -> list[str]:
        return self._nodes.ordered(members)

    def by_order(self, sets: Iterable[frozenset[str]]) -> list[frozenset[str]]:
        """Sorts sets of nodes by their first members."""
        return self._nodes.by_order(sets)

    def listed(self, members: Collection[str]) -> str:
        """The nodes in words, abbreviated if there are many."""
        return self._nodes.listed(members)

    def by_sites(self, members: Collection[str]) -> str:
        """Like `listed`, but many nodes that fill their sites are "the 7 nodes in A and B"."""
        sites = {node.site for node in self.cluster.nodes if node.name in members}
        inside = [node for node in self.cluster.nodes if node.site in sites]
        if None in sites or len(members) <= LISTED or len(members) < len(inside):
            return self.listed(members)
        return f"the {len(members)} nodes in {self._sites.listed([*filter(None, sites)])}"


STRICT = "-if-strict"
"""Ends the names of claims that assume strict affinity rules."""


YIELDING = "-if-rules-yield"
"""Ends the names of claims that assume that no affinity rule keeps a group offline."""


def in_any_reading(name: str) -> str:
    """The name of a claim without such an ending."""
    return name.removesuffix(STRICT).removesuffix(YIELDING)


MISTAKES = {
    "required-dependencies": "online-needs-dependencies",
    "usual-dependencies": "online-needs-dependencies",
    "can-fail-over": "next-owner",
    "preferred-owners-usable": "next-owner",
    "can-fail-back": "failback-happens",
}
"""The claims that are made only for a group with a mistake, each with the ordinary claim that reads
the same settings."""


BY_HAND = "can-recover-by-hand"
COMMITS_AFTER_CRASH = "can-commit-after-crash"
COMMITS_WHILE_PATCHING = "can-commit-while-patching"
COMMITS_WITHOUT_SITE = "can-commit-without-site"
COMMITS = (COMMITS_AFTER_CRASH, COMMITS_WHILE_PATCHING, COMMITS_WITHOUT_SITE)
OF_COPIES = (BY_HAND, *COMMITS)
"""The properties of the model in `recovery`."""
