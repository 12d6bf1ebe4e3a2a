"""Writes the certificate of a proof: the text of its system, a file for each obligation, and the
manifest that lists them."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Any

from quorate.checker.claim import Claim
from quorate.checker.naming import digest, slug
from quorate.checker.query import Query, QueryKind
from quorate.evidence.binding import Bound
from quorate.evidence.certificates.contents import SYSTEM_SUFFIX
from quorate.evidence.certificates.manifest import SEARCH, Listed, Manifest, Statement
from quorate.evidence.certificates.rebuild import Proof
from quorate.evidence.certificates.texts import json_text, sha256
from quorate.evidence.first_order import AnySizeProof, Question, questions
from quorate.evidence.first_order_data import FirstOrderBound, claim_data, hints_data
from quorate.evidence.obligation import Obligation
from quorate.system import Property, Proved
from quorate.system.first_order.terms import Invariant, StepInvariant
from quorate.system.serialization import lemmas_data, property_data


def statement(query: Query, scenario: Mapping[str, Any] | None = None) -> Statement:
    """What a certificate is about. `scenario` is as the family writes it, and may be added
    later."""
    claim = query.claim
    return Statement(
        claim.subject.name,
        query.stored_title,
        query.sentence,
        query.assumptions,
        scenario or {},
        qualifications=query.qualifications,
        never_happens=query.kind is QueryKind.COVER,
    )


def system_name(claim: Claim) -> str:
    """What the system that a claim is about is called in file names."""
    return claim.scenario.label or slug(claim.name)


def manifest_path(query: Query) -> str:
    """The path of the manifest of a proof, below the folder of its subject."""
    claim = query.claim
    suffix = "-premise" if query.kind is QueryKind.COVER else ""
    return f"{system_name(claim)}/{claim.file_name}{suffix}.json"


@dataclass(frozen=True)
class Certifier:
    """Writes certificates about one system, and what they share once."""

    bound: Bound

    def files(
        self, about: Statement, claim: Property, proof: Proved, manifest_at: str
    ) -> dict[str, str]:
        """The texts by their paths; `manifest_at` is that of the manifest."""
        complete = Proof.of(self.bound, claim, proof)
        lemmas, exempt = tuple(lemmas_data(proof.invariant)), tuple(complete.exempt())
        manifest = Manifest(about, "", "", property_data(claim), lemmas, proof.reduced, (), exempt)
        hints = complete.hints(self.bound.met)
        return _files(
            replace(manifest, hints=hints), self.bound.text, complete.owed(hints), manifest_at
        )


def any_size_files(
    bound: FirstOrderBound, query: Query, claim: Invariant | StepInvariant, proof: AnySizeProof
) -> dict[str, str]:
    """As `Certifier.files`, for a proof about a first-order system."""
    claimed, lemmas = claim_data(claim), tuple(map(claim_data, proof.invariant))
    hints = hints_data(proof)
    manifest = Manifest(statement(query), "", "", claimed, lemmas, False, (), (), hints=hints)
    obligations = questions(bound.system, bound.fixed, claim, proof)
    return _files(manifest, bound.text, obligations, manifest_path(query))


def search_files(query: Query, states: int) -> dict[str, str]:
    """As `Certifier.files`, for an explicit search. It has no obligations: it is repeated."""
    manifest = Manifest(statement(query), "", "", {SEARCH: states}, (), False, (), ())
    system = json_text({"format": "quorate search 1", "system": "the Python of its spec"})
    return _files(manifest, system, (), manifest_path(query))


def _files(
    manifest: Manifest, system: str, obligations: Iterable[Obligation | Question], manifest_at: str
) -> dict[str, str]:
    """Completes the manifest with the text of the `system` and the obligations."""
    files: dict[str, str] = {}
    entries: dict[Listed, None] = {}
    for obligation in obligations:
        text = obligation.to_smt2()
        name = _name(obligation, text)
        files[name] = text
        entry = Listed(obligation.role, obligation.name, name, sha256(text), obligation.expected)
        entries[entry] = None
    system_file = f"{digest(system)}{SYSTEM_SUFFIX}"
    files[system_file] = system
    folder, _, name = manifest_at.rpartition("/")
    complete = replace(manifest, system=system_file, system_sha256=sha256(system), owed=(*entries,))
    files[name] = complete.text()
    return {f"{folder}/{name}": text for name, text in files.items()}


def _name(obligation: Obligation | Question, text: str) -> str:
    """The name ends in a digest of the text, so that claims share what is the same and nothing
    else."""
    return f"{slug(obligation.name)}-{digest(text)}.smt2"
