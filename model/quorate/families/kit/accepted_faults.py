"""Reads the `fault` of an `[[accept]]` entry, and suggests such entries. Windows uses this too."""

import json
import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass

from quorate.checker.claim import Claim
from quorate.checker.faults import OTHER_SPELLINGS, Step, quoted, step_kind
from quorate.checker.property_types import PropertyTypes, fault_kind
from quorate.families.kit import steps
from quorate.families.kit.cluster import Cluster
from quorate.families.kit.names import StepError, bare, names_in
from quorate.text import abridged, enumerated, written

BOTH_NAMES = "claim and property mean the same; keep only one of them"
LINES_NEED_NOTE = 'lines can be accepted only for a note; add note = "not-read"'
NO_FINGERPRINTS = 'lines takes fingerprints such as "3fa9c1"; copy them from the report'

_KINDS = {
    **OTHER_SPELLINGS,
    "lose-link": "disconnect",
    "standby": "drain",
    "maintenance": "drain",
}
"""The kinds of `Step` that the grammar of steps calls by another name."""
_ARGUMENTS = {
    "lose-site": " SITE",
    "lose-witness": "",
    "partition": " A,B C,D",
    "disconnect": " A B",
    "kill": " PROGRAM on NODE",
}
_FIXED_FAULT = re.compile(r"[a-z-]+-(risk|after-link|cut|steps)\(")
_MOST_SUGGESTED = 3


@dataclass(frozen=True, kw_only=True)
class FaultReader:
    """The names that a cluster's faults can have.

    `hosts` and `sites` map names to nodes, `links` to sites, and `programs` map each spelling to a
    program. `witness` is the word for the witness, if there is one. `counts` says how many partial
    faults of each kind must be survived. `pods` are the nodes that one fault can hit together.
    """

    hosts: Mapping[str, Collection[str]]
    sites: Mapping[str, Collection[str]]
    links: Mapping[str, Sequence[str]]
    programs: Mapping[str, str]
    witness: str | None
    counts: Mapping[str, int]
    pods: Collection[str] = ()
    has_open_zones: bool = False
    property_types: PropertyTypes | None = None

    @classmethod
    def of(cls, cluster: Cluster, property_types: PropertyTypes | None = None) -> FaultReader:
        support = cluster.fault_support
        spellings = {**support.aliases, **{name: name for name in support.programs}}
        return cls(
            hosts={**{name: [name] for name in cluster.names}, **cluster.machines},
            sites={site.name: cluster.nodes_in(site.name) for site in cluster.sites},
            links={link.name: link.sites for link in cluster.all_links},
            programs={word: name for word, name in spellings.items() if name in support.programs},
            witness=cluster.witness_name if cluster.witness else None,
            counts=dict(cluster.promises.partial),
            pods=cluster.pods,
            has_open_zones=bool(cluster.in_any_zone),
            property_types=property_types,
        )

    def read(self, text: str, name: str) -> Step:
        """Parse a fault of the named property. Raises `StepError` with a remedy."""
        wanted = self._kind_of(name)
        word, rest = steps.word_and_rest(text)
        example = example_step(wanted)
        if bool(rest) == (wanted == "lose-witness") and bare(word) in {bare(wanted), ""}:
            raise StepError(f"this is not a valid fault; write {example}")
        kind, _ = steps.kind_and_rest(text, steps.STEP_KINDS, "NODE", self.witness or "witness")
        if kind == "lose-site" == fault_kind(name, self.property_types) and self.has_open_zones:
            raise StepError(
                'the files do not show which pods are in a zone; name the pods, as in "crash A,B"'
            )
        if _KINDS.get(kind, kind) != wanted:
            raise StepError(f"{written(name)} is about another kind of fault; write {example}")
        return Step.of(wanted, *self._targets(kind, text.strip(), rest))

    def _kind_of(self, name: str) -> str:
        kind = fault_kind(name, self.property_types)
        if _FIXED_FAULT.match(name):
            raise StepError(f"{written(name)} already names its fault; remove the fault key")
        repeated = {step_kind(fault) for fault, times in self.counts.items() if times > 1}
        if kind is None or kind in repeated:
            raise StepError(not_about_one_fault(name))
        return "crash" if kind == "lose-site" and self.has_open_zones else kind

    def _targets(self, kind: str, text: str, rest: str) -> Sequence[Collection[str]]:
        match kind:
            case "lose-witness":
                if self.witness is None:
                    raise StepError("this cluster has no witness; remove the entry")
                return ()
            case "lose-site":
                return [[_one(rest, self.sites, "site")]]
            case "lose-link":
                return [self.sites[site] for site in self.links[_one(rest, self.links, "link")]]
            case "cut":
                return steps.ends_in(rest, self.hosts, self.sites)[1]
            case "split":
                return self._sides(rest)
            case "kill":
                choice = enumerated(sorted({*self.programs.values()}), "or")
                typed, node, _ = steps.program_in(text, choice, blanks=True)
                for word, program in self.programs.items():
                    if bare(word) == bare(typed):
                        return [[program], self._nodes(node)]
                raise StepError(f"the property does not cover {written(typed)!r}; use {choice}")
            case _:
                return [self._nodes(rest)]

    def _nodes(self, text: str) -> set[str]:
        lists = names_in(text, [*self.hosts], "node")
        nodes = {node for names in lists for name in names for node in self.hosts[name]}
        if len(nodes) > 1 and not nodes.issubset(self.pods):
            raise StepError("a single fault hits one node; write an entry for each node")
        steps.check_commas(lists)
        return nodes

    def _sides(self, text: str) -> Sequence[Collection[str]]:
        meanings = {**self.sites, **self.hosts}
        lists = names_in(text, [*meanings], "node or site")
        first, *others = ({node for name in names for node in meanings[name]} for names in lists)
        rest = {node for nodes in self.hosts.values() for node in nodes} - first
        if not (first and rest) or others not in ([], [rest]):
            raise StepError(
                'a single partition has two sides; put each node on one, as in "partition A,B C,D"'
            )
        return first, rest


def _one(text: str, known: Collection[str], what: str) -> str:
    first, *others = (name for names in names_in(text, [*known], what) for name in names)
    if others:
        raise StepError(f"a single fault hits one {what}; write an entry for each {what}")
    return first


def example_step(kind: str) -> str:
    """Return a fault of this kind with placeholders for its names, in quotation marks."""
    return _string(kind + _ARGUMENTS.get(kind, " NODE"))


def not_about_one_fault(name: str) -> str:
    return (
        f"{written(name)} is not a property about a single fault; correct the name, or remove the "
        "fault key to accept the whole property"
    )


def suggested_keys(claims: Sequence[Claim]) -> str:
    """Return the keys of the entry that accepts the first claim, and name the further entries."""
    first = claims[0]
    keys = {"property": first.name, "group": first.about, "fault": str(first.fault or "")}
    entry = ", ".join(f"{key} = {_string(value)}" for key, value in keys.items() if value)
    others = dict.fromkeys(
        _string(claim.name) + (f" with fault = {quoted([claim.fault])}" if claim.fault else "")
        for claim in claims
        if claim.name != first.name
    )
    more = f"; do the same for {enumerated(abridged([*others], _MOST_SUGGESTED))}" if others else ""
    return f'{entry} and reason = "..."{more}'


def _string(text: str) -> str:
    return json.dumps(text, ensure_ascii=False)


def are_fingerprints(lines: Sequence[object]) -> bool:
    return bool(lines) and all(
        isinstance(line, str) and re.fullmatch("[0-9a-f]{6}", line) for line in lines
    )
