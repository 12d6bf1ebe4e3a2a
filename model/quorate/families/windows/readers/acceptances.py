"""Reads the `[[accept]]` entries of a cluster file or a settings file."""

from collections.abc import Iterator, Sequence

from quorate.checker.claim import Acceptance
from quorate.checker.faults import Step
from quorate.families.kit.accepted_faults import (
    BOTH_NAMES,
    LINES_NEED_NOTE,
    NO_FINGERPRINTS,
    FaultReader,
    are_fingerprints,
)
from quorate.families.kit.names import StepError
from quorate.families.windows.config import links_of
from quorate.families.windows.config.requirements import PARTIAL_FAULTS
from quorate.families.windows.config.steps import CLUSTER_SERVICE, SERVICE_NAMES
from quorate.families.windows.property_types import PROPERTIES
from quorate.families.windows.readers.checked import Table
from quorate.families.windows.readers.imported import Imported
from quorate.families.windows.readers.key import RefusedKeyError


def read_acceptances(rows: Sequence[Table], imported: Imported) -> Iterator[Acceptance]:
    """Yield the entry in each row. Raises `RefusedKeyError` for an invalid one."""
    places = imported.origin.places([("accept", index) for index in range(len(rows))])
    for index, (row, place) in enumerate(zip(rows, places, strict=True)):
        path = ("accept", index)
        if not row["reason"].strip():
            reason = "the reason is blank; say why the finding is accepted"
            raise RefusedKeyError((*path, "reason"), reason)
        if row["claim"] and row["property"]:
            raise RefusedKeyError((*path, "property"), BOTH_NAMES)
        name, note = row["claim"] or row["property"] or "", row["note"] or ""
        for key in ("claim", "property", "group", "fault"):
            if note and row[key]:
                spelled = imported.origin.spellings.get((*path, key), key)
                reason = f"note cannot be combined with {spelled}; use separate entries"
                raise RefusedKeyError((*path, key), reason)
        if not (note or name):
            raise RefusedKeyError(path, "this entry accepts nothing; add a property or note key")
        lines = row["lines"]
        if lines is not None and not (note and are_fingerprints(lines)):
            raise RefusedKeyError((*path, "lines"), NO_FINGERPRINTS if note else LINES_NEED_NOTE)
        try:
            fault = None if row["fault"] is None else read_fault(row["fault"], name, imported)
        except StepError as error:
            raise RefusedKeyError((*path, "fault"), str(error)) from None
        yield Acceptance(
            name, row["group"] or "", row["reason"], place, note, fault, (*(lines or ()),)
        )


def read_fault(step: str, name: str, imported: Imported) -> Step:
    """Parse a fault of the named property. Raises `StepError` with a remedy."""
    cluster = imported.cluster
    reader = FaultReader(
        hosts={node: [node] for node in cluster.node_names},
        sites={site.name: cluster.nodes_in(site.name) for site in cluster.sites},
        links={link.name: link.sites for link in links_of(cluster, imported.exposure)},
        programs=dict.fromkeys(SERVICE_NAMES, CLUSTER_SERVICE),
        witness="witness" if cluster.witness else None,
        counts={fault: imported.requirements.partial_times(fault) for fault in PARTIAL_FAULTS},
        property_types=PROPERTIES,
    )
    return reader.read(step, name)
