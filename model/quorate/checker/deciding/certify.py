"""What the certificate of a query says about itself, and where it is put."""

from collections.abc import Iterable, Mapping
from typing import Any

from quorate.checker.claim import Claim
from quorate.checker.qualifiers import Qualifier
from quorate.checker.query import Query, QueryKind
from quorate.evidence.certificates.manifest import Statement
from quorate.naming import slug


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


def further_conditions(limits: Iterable[Qualifier]) -> tuple[str, ...]:
    """Return the conditions that a statement's `qualifications` do not state already."""
    return tuple(dict.fromkeys(limit.text for limit in limits if not limit.side_condition))


def system_name(claim: Claim) -> str:
    """What the system that a claim is about is called in file names."""
    return claim.scenario.label or slug(claim.name)


def manifest_path(query: Query) -> str:
    """The path of the manifest of a proof, below the folder of its subject."""
    claim = query.claim
    suffix = "-premise" if query.kind is QueryKind.COVER else ""
    return f"{system_name(claim)}/{claim.file_name}{suffix}.json"
