"""Selects the claims to decide about a configuration, and puts their results in order."""

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field, fields, replace
from functools import cached_property
from typing import Any, Self

from quorate.checker.claim import Claim, Expectation
from quorate.checker.deciding.completion import complete_results, with_earned_limit
from quorate.checker.family import Family, Loaded
from quorate.checker.note_types import Doubt
from quorate.checker.query import SHOWN_COVER, Query, QueryKind, queries_about
from quorate.checker.results import IMPORTER, Result
from quorate.checker.single_faults import divided
from quorate.errors import InputError
from quorate.system import Unknown
from quorate.text import written
lazy from quorate.evidence.certificates.manifest import COVER

_MANY = re.compile(r"(?P<name>\S+) of (all )?\d+ groups")
_UNKNOWN = re.compile(r"\d+ (claims|properties)( of (\d+ groups|(?P<group>.+)))?")


@dataclass(frozen=True)
class Selection:
    """The claims about a configuration that have one of the `names`, or all if there are none. With
    `mutants`, these are tried too. If it is `plain`, optional claims are left out. Other processes
    make the queries again from the fields. The `doubts` of the reader's notes limit the proofs."""

    family: Family[Any]
    config: Any
    names: tuple[str, ...] = ()
    mutants: bool = False
    plain: bool = field(default=False, kw_only=True)
    doubts: tuple[Doubt, ...] = field(default=(), kw_only=True)
    by_user: bool = field(default=False, kw_only=True)
    """Whether the user chose the names, rather than a search such as `advise`."""
    only: frozenset[str] | None = field(default=None, kw_only=True)
    """The titles to decide. Unlike `names`, they do not change what is required or optional."""

    @classmethod
    def of(cls, loaded: Loaded[Any], names: tuple[str, ...] = (), *, plain: bool = False) -> Self:
        """Select claims about a configuration as it was read, with the doubts of its notes."""
        return cls(
            loaded.family, loaded.config, names, plain=plain, doubts=loaded.doubts, by_user=True
        )

    def __getstate__(self) -> dict[str, object]:
        return {field.name: getattr(self, field.name) for field in fields(self)}

    def claims(self) -> Sequence[Claim]:
        """The selected claims. Raises `InputError` for a name that no claim has."""
        claims = self.applicable()
        names = [title for name in self.names for title in self._row(name, claims) or [name]]
        for name in names:
            if not any(is_called(claim, [name]) for claim in claims):
                known = dict.fromkeys(claim.name for claim in claims)
                raise InputError(
                    f"there is no property {_bare(name)!r} here; use one of {', '.join(known)}"
                )
        if self.only is not None:
            return [claim for claim in claims if claim.title in self.only]
        if names:
            names += [name for c in claims if is_called(c, names) for name in c.selected_with]
        return [self._as_requested(claim) for claim in claims if is_called(claim, names)]

    def required_claims(self) -> list[Claim]:
        """The claims that the user's file requires by name."""
        return _with_companions(self.applicable(), self._required) if self._required else []

    @property
    def _required(self) -> Sequence[str]:
        return self.family.required_properties(self.config)

    def _as_requested(self, claim: Claim) -> Claim:
        is_required = self.by_user and self.names and claim.is_required_if_named
        return replace(claim, expectation=Expectation.HOLDS) if is_required else claim

    def queries(self) -> Sequence[Query]:
        """The queries that engines get."""
        return [query for query, reason in self._queries if reason is None]

    def not_asked(self) -> Sequence[Result]:
        """An UNKNOWN result for each claim that an unmodelled setting may affect."""
        return [
            Result(query, Unknown(reason, IMPORTER), 0.0, {})
            for query, reason in self._queries
            if reason is not None and query.kind is QueryKind.CLAIM
        ]

    def completed(self, answered: Iterable[Result]) -> list[Result]:
        """The results of the `answered` queries and of those that are not asked, in order."""
        results = {result.query: result for result in (*answered, *self.not_asked())}
        known = [(query, reason) for query, reason in self._queries if query in results]
        # The selection's own queries have the topics, which take no part in comparisons.
        completed = complete_results(
            [replace(results[query], query=query) for query, _ in known], self.doubts
        )
        if self.by_user:  # A search for fixes needs only the verdicts.
            completed = [with_earned_limit(result, self.family) for result in completed]
        return [
            replace(
                result,
                accepted=self._accepted(result),
                is_optional=self._is_optional(result.claim, reason),
            )
            for result, (_, reason) in zip(completed, known, strict=True)
        ]

    def _accepted(self, result: Result) -> str:
        if result.counterexample is None or result.query.expectation is Expectation.REFUTED:
            return ""
        acceptances = self.family.acceptances(self.config)
        return next((a.reason for a in acceptances if a.matches(result.claim)), "")

    def _is_optional(self, claim: Claim, why_unknown: str | None) -> bool:
        """A generic claim is, unless the user names or accepts it, or a setting may affect it."""
        if not claim.is_generic or self.names or why_unknown is not None:
            return False
        return not any(a.is_about(claim) for a in self.family.acceptances(self.config))

    def _with_promises(self, claims_of: Callable[[Any], Iterable[Claim]]) -> list[Claim]:
        """The claims of the configuration, and those that are named but not promised.

        The claims that the user's file names must hold.
        """
        claims = [*claims_of(self.config)]
        for name in (*self.names, *self._required):
            if not any(is_called(claim, [name]) for claim in claims) and (
                config := self.family.promising(self.config, _bare(name))
            ):
                claims += [claim for claim in claims_of(config) if is_called(claim, [name])]
        required = {claim.title for claim in _with_companions(claims, self._required)}
        return [
            replace(claim, expectation=Expectation.HOLDS, is_generic=False)
            if required and claim.title in required
            else claim
            for claim in claims
        ]

    def applicable(self) -> list[Claim]:
        """Every claim about the configuration, whether it is selected or not."""

        def claims_of(config: Any) -> Iterator[Claim]:
            yield from self.family.claims(config)
            if self.names:
                yield from self.family.claims_on_request(config)
            elif self._required:
                optional = [*self.family.claims_on_request(config)]
                yield from _with_companions(optional, self._required)

        return self._with_promises(claims_of)

    @cached_property
    def _queries(self) -> Sequence[tuple[Query, str | None]]:
        acceptances = self.family.acceptances(self.config)
        return [
            (query, reason)
            for claim in self.claims()
            for reason in [self._why_unknown(claim)]
            if not (self.plain and self._is_optional(claim, reason))
            for part in divided([claim], acceptances)
            for query in queries_about(part, thorough=self.mutants)
        ]

    def _why_unknown(self, claim: Claim) -> str | None:
        return self.family.why_unknown(self.config, claim)

    def _row(self, name: str, claims: Sequence[Claim]) -> Sequence[str]:
        """The titles behind a row of the table for one accepted fault, or for several claims that
        are not asked."""
        parts = divided(claims, self.family.acceptances(self.config))
        if wholes := [c.whole_title for c in parts if c.fault and c.title == _bare(name)]:
            return wholes
        row = _UNKNOWN.fullmatch(name.strip())
        meant = (c for c in claims if row is not None and row["group"] in {None, c.about})
        return [claim.title for claim in meant if self.family.why_unknown(self.config, claim)]


@dataclass(frozen=True)
class VariantSelection(Selection):
    """The same for the variant at this `index`, which may lack some of the names."""

    index: int = 0

    def claims(self) -> Sequence[Claim]:
        claims = self._with_promises(lambda c: [*self.family.variants(c)][self.index].claims)
        return [claim for claim in claims if is_called(claim, [*(self.only or self.names)])]


def is_called(claim: Claim, names: Sequence[str]) -> bool:
    """Whether the claim has one of these names. Without names, every claim does."""
    return not names or not _names(claim).isdisjoint((*names, *map(_bare, names)))


def _with_companions(claims: Sequence[Claim], names: Sequence[str]) -> list[Claim]:
    """The claims with one of these names, and those that are selected together with them."""
    if not names:
        return []
    companions = [name for c in claims if is_called(c, names) for name in c.selected_with]
    return [claim for claim in claims if is_called(claim, [*names, *companions])]


def _names(claim: Claim) -> set[str]:
    """What users may call the claim: its name, which all groups share, or its title, also in the
    form that tables print."""
    return {claim.name, claim.title, written(claim.title)}


def _bare(name: str) -> str:
    """The name without what tables add to it: that it is a cover, or the number of groups."""
    bare = name.strip().removesuffix(SHOWN_COVER).removesuffix(COVER)
    many = _MANY.fullmatch(bare)
    return many["name"] if many is not None else bare
