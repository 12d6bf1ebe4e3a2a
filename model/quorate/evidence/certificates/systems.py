"""The system that certificates are about: its text, which they share, and its obligations.

The proof checker, the writer of certificates and `recheck` all use the same list of obligations.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property

import z3

from quorate.errors import EvidenceError
from quorate.evidence import invariants, liveness
from quorate.evidence.certificates.texts import json_object, json_text
from quorate.evidence.obligation import Discharged, Exemption, Obligation
from quorate.evidence.wellformed import WellFormed
from quorate.system import Always, Ceases, EachStep, LeadsTo, Lemma, Property, System
lazy from quorate.evidence.first_order_data import (
    FORMAT as FIRST_ORDER_FORMAT,
    StoredFirstOrderSystem,
)
lazy from quorate.system.serialization import system_data, system_of


@dataclass(frozen=True)
class Obligations:
    """Makes obligations. Those of a stage are made only once, because several proofs use them, and
    so are those of progress, which are checked first and then written into a certificate."""

    system: System
    _made: dict[object, list[Obligation]] = field(default_factory=dict, compare=False, repr=False)

    def everything(self, claim: Property, invariant: Sequence[Lemma]) -> Iterator[Obligation]:
        """What must be checked to believe that `invariant` proves `claim`."""
        yield self.start
        yield from self.invariant(invariant)
        yield from self.claim(claim, invariant)

    @cached_property
    def start(self) -> Obligation:
        """An initial state exists."""
        return invariants.start_obligation(self.system)

    def invariant(self, invariant: Sequence[Lemma]) -> Iterator[Obligation]:
        """The invariant holds initially, and every action preserves it, stage by stage."""
        for stage in sorted({lemma.stage for lemma in invariant}):
            yield from self.stage(tuple(lemma for lemma in invariant if lemma.stage <= stage))

    def stage(self, assumed: tuple[Lemma, ...]) -> Iterator[Obligation]:
        """The lemmas of the last stage hold initially and are preserved, if those of earlier stages
        hold."""
        return self._once(assumed, invariants.stage_obligations(self.system, assumed))

    def claim(self, claim: Property, invariant: Sequence[Lemma]) -> Iterator[Obligation]:
        """The invariant implies the claim."""
        match claim:
            case Always():
                return invariants.claim_obligations(self.system, claim, invariant)
            case EachStep():
                return invariants.step_obligations(self.system, claim, invariant)
            case LeadsTo() | Ceases():
                obligations = liveness.progress_obligations(self.system, claim, invariant)
                return self._once((claim, *invariant), obligations)

    def _once(self, key: object, obligations: Iterator[Obligation]) -> Iterator[Obligation]:
        """The obligations. If they were all made under this `key` before, they are not made
        again."""
        known = self._made.get(key)
        if known is not None:
            yield from known
            return
        made: list[Obligation] = []
        for obligation in obligations:
            made.append(obligation)
            yield obligation
        self._made[key] = made

    def exemptions(self, claim: Property, invariant: Sequence[Lemma]) -> Iterator[Exemption]:
        """Obligations that a reader might expect but that are not needed, and why."""
        yield from invariants.exemptions(self.system, invariant)
        match claim:
            case LeadsTo() | Ceases():
                yield from liveness.exemptions(self.system, claim)
            case Always() | EachStep():
                pass


FORMAT = "quorate system 1"

UNREADABLE = (
    KeyError,
    TypeError,
    ValueError,
    AttributeError,
    IndexError,
    RecursionError,
    z3.Z3Exception,
)
"""What reading malformed data may raise."""


@dataclass(frozen=True)
class StoredSystem:
    """A system with its text. Lemmas are not part of the system: each certificate has the ones that
    it needs. `discharged` knows the laws of counting that the proof checker has used."""

    system: System
    discharged: Discharged = field(default_factory=Discharged, compare=False, repr=False)

    @cached_property
    def text(self) -> str:
        """The file of the system."""
        data = system_data(replace(self.system, lemmas=()))
        return json_text({"format": FORMAT, **data})

    @cached_property
    def obligations(self) -> Obligations:
        return Obligations(self.system)

    @cached_property
    def well_formed(self) -> WellFormed:
        return WellFormed(self.system)


def any_system_of_text(text: str) -> StoredSystem | StoredFirstOrderSystem:
    """Parses a stored system as `system_of_text` does, but also accepts a first-order system."""
    data = json_object(text)
    if data.get("format") != FIRST_ORDER_FORMAT:
        return system_of_text(text)
    try:
        stored = StoredFirstOrderSystem.of(data)
        if stored.text != text:
            raise EvidenceError("its system is not in canonical form")
    except UNREADABLE as error:
        raise EvidenceError(f"this is not a valid system file: {error}") from error
    return stored


def system_of_text(text: str) -> StoredSystem:
    """The system that the file says. Raises `EvidenceError` for a text that no system is written
    as, and for a system that is not well-formed."""
    data = json_object(text)
    if data.pop("format", None) != FORMAT:
        raise EvidenceError("its system has an unsupported format; prove the property again")
    try:
        stored = StoredSystem(system_of(data))
    except UNREADABLE as error:
        raise EvidenceError(f"this is not a valid system file: {error}") from error
    if stored.text != text:
        raise EvidenceError("its system is not in canonical form")
    stored.well_formed.check_system()
    return stored
