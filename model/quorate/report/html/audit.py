"""What an audit stores about each cluster, worst first, as pages and as lines for a terminal."""

import enum
from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import asdict, dataclass, field
from functools import cached_property
from pathlib import Path, PurePosixPath
from typing import Any
from urllib.parse import quote

from quorate.checker.installed import families
from quorate.checker.results import TEXT, TEXTS, Mark, Outcome, object_schema
from quorate.errors import (
    ALL_AS_EXPECTED,
    NOT_AS_EXPECTED,
    NOT_USABLE,
    SAYS_NOTHING,
    UNDECIDED,
    Place,
)
from quorate.report.findings import not_checked_sentence, report_schema
from quorate.report.html.pages import render_page, today
from quorate.report.text.table import flowing, plain_columns
from quorate.text import capital, number_of, written


class ClusterStanding(enum.Enum):
    """The state of a cluster, worst first."""

    FAILS = "not as expected"
    UNREADABLE = "cannot be read"
    UNDECIDED = "not decided"
    NEVER_HAPPENS = "never happens"
    """Everything else is as expected, but a claim is about something that never happens in this
    cluster."""
    HOLDS = "as expected"

    @property
    def word(self) -> str:
        """What people read. The values are for programs."""
        words = {"FAILS": "FAIL", "UNREADABLE": "UNREADABLE", "HOLDS": "PASS"}
        return words.get(self.name, "UNKNOWN")


@dataclass(frozen=True)
class AuditedClaim:
    """A claim about a cluster and its result. `reason` says why it was not decided. If it was
    refuted unexpectedly, there is the text of the `run` and the `line` that replays it. `problem`
    says what goes wrong, and `label` is its mark."""

    title: str
    sentence: str
    verdict: str
    outcome: Outcome
    reason: str = ""
    run: str = ""
    line: str = ""
    problem: str = ""
    is_refuted: bool = False
    label: str = Mark.PASS.value

    @property
    def mark(self) -> Mark:
        return Mark(self.label)


@dataclass(frozen=True)
class AuditedCluster:
    """A cluster with all claims about it, safety first. `file` is its path below the audited
    folder. If it could not be read, it has an `objection` and no claims. `facts` are the columns
    that its family adds to the list. `warnings` are those of `check`, and `file_warning` is the
    first of the `notes` that is a warning. `conditions` is a sentence about the conditions of its
    proofs. `report` is the report of `check` as JSON."""

    file: str
    name: str
    described: str
    notes: tuple[str, ...]
    claims: tuple[AuditedClaim, ...]
    objection: str = ""
    facts: Mapping[str, str] = field(default_factory=dict, hash=False)
    warnings: tuple[str, ...] = ()
    family: str = ""
    file_warning: str = ""
    conditions: str = ""
    report: Mapping[str, Any] | None = field(default=None, hash=False)
    is_baseline: bool = False

    def to_json(self) -> dict[str, Any]:
        claims = [{**asdict(claim), "outcome": claim.outcome.value} for claim in self.claims]
        texts = {"notes": list(self.notes), "warnings": list(self.warnings)}
        plain = {**asdict(self), "claims": claims, **texts}
        return {"standing": self.standing.value, **plain}

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> AuditedCluster:
        """Reads a stored result. Raises `KeyError`, `TypeError` or `ValueError` if malformed."""
        claims = (AuditedClaim(**{**c, "outcome": Outcome(c["outcome"])}) for c in data["claims"])
        plain = {key: value for key, value in data.items() if key != "standing"}
        plain |= {"notes": tuple(data["notes"]), "warnings": tuple(data["warnings"])}
        return cls(**{**plain, "claims": tuple(claims)})

    @cached_property
    def standing(self) -> ClusterStanding:
        """The worst of the results."""
        if self.objection:
            return ClusterStanding.UNREADABLE
        if self._marked(Mark.FAIL):
            return ClusterStanding.FAILS
        standings = {_standing(claim.outcome) for claim in self.claims}
        # An objective or the present state can be unknown although every claim holds.
        if any(f["mark"] == Mark.UNKNOWN.value and not f["properties"] for f in self.findings):
            standings.add(ClusterStanding.UNDECIDED)
        return min(standings, key=list(ClusterStanding).index, default=ClusterStanding.HOLDS)

    @property
    def word(self) -> str:
        return "BASELINE" if self.is_baseline else self.standing.word

    @cached_property
    def worst(self) -> tuple[AuditedClaim, ...]:
        """The claims that are responsible for the standing. If everything is as expected, the
        refuted claims about which nothing was promised."""
        wanted = self.standing
        return tuple(
            claim
            for claim in self.claims
            if _standing(claim.outcome) is wanted
            and (wanted is not ClusterStanding.HOLDS or claim.outcome is Outcome.OPEN)
        )

    @property
    def runs(self) -> tuple[AuditedClaim, ...]:
        """The claims with a run that refutes them. Those that should hold come first."""
        shown = (claim for claim in self.claims if claim.run)
        return tuple(sorted(shown, key=lambda claim: claim.outcome is not Outcome.NOT_AS_EXPECTED))

    @property
    def why(self) -> str:
        """The first problem, and how many others are as bad.

        For a cluster that passes, these are its conditions, accepted findings and warnings.
        """
        if self.standing is ClusterStanding.HOLDS:
            accepted = sum(claim.mark is Mark.ACCEPTED for claim in self.claims)
            if self.report:
                accepted = len(self.accepted)
            counted = f"{number_of(accepted, 'accepted finding')}." if accepted else ""
            asked = (f"Warning: {warning}" for warning in self.warnings)
            parts = (
                self.conditions,
                counted,
                *asked,
                "" if self.report else capital(self.file_warning),
            )
            return " ".join(filter(None, parts))
        problems = [c.problem or f"{c.title}: {c.verdict}." for c in self.worst]
        if any("cause" in finding for finding in self.findings):
            problems = [
                f["text"] for f in self.findings if f["mark"] == Mark.FAIL.value
            ] or problems
        problems = problems or self._marked(Mark.FAIL) or self._marked(Mark.UNKNOWN)
        problem, *others = dict.fromkeys(problems or [self.objection])
        return f"{problem} ({len(others)} more)" if others else problem

    @property
    def findings(self) -> list[dict[str, Any]]:
        """The first finding of each cause, with the ids of all its findings."""
        merged: dict[object, dict[str, Any]] = {}
        for index, finding in enumerate(self.report["findings"] if self.report else ()):
            first = merged.setdefault((*finding.get("cause", ()),) or index, {**finding})
            first["ids"] = [*dict.fromkeys((*first["ids"], *finding["ids"]))]
        return [*merged.values()]

    @property
    def fixes(self) -> list[str]:
        """One sentence for each distinct fix of the cluster's failures."""
        return [*dict.fromkeys(one["fix"]["text"] for one in self.findings if "fix" in one)]

    @property
    def accepted(self) -> list[str]:
        """The accepted findings, each with the faults that its entry covers."""
        return self._marked(Mark.ACCEPTED)

    def _marked(self, mark: Mark) -> list[str]:
        findings = self.report["findings"] if self.report else ()
        return [finding["text"] for finding in findings if finding["mark"] == mark.value]

    @property
    def caveat(self) -> str:
        """The main limit of the model of this cluster's family, if it has one."""
        family = families().get(self.family)
        return family.caveat if family else ""

    @property
    def urgency(self) -> tuple[int, int, int, str]:
        """A sort key that puts the worst clusters first: by standing, by how early the first
        responsible claim comes, and by how many there are."""
        first = self.claims.index(self.worst[0]) if self.worst else len(self.claims)
        return (list(ClusterStanding).index(self.standing), first, -len(self.worst), self.file)


def audited_schema() -> dict[str, Any]:
    """The JSON Schema of `AuditedCluster.to_json`."""
    outcome = {"enum": [outcome.value for outcome in Outcome]}
    claim = dict.fromkeys(("title", "sentence", "verdict", "reason", "run", "line"), TEXT)
    cluster = dict.fromkeys(("file", "name", "described", "objection"), TEXT)
    # Results of earlier releases lack the optional keys, except in_names_of, which only they have.
    items = object_schema(
        {**claim, "outcome": outcome},
        in_names_of=TEXT,
        problem=TEXT,
        label=TEXT,
        is_refuted={"type": "boolean"},
    )
    claims = {"type": "array", "items": items}
    standing = {"enum": [standing.value for standing in ClusterStanding]}
    return object_schema(
        {**cluster, "standing": standing, "notes": TEXTS, "claims": claims},
        facts={"type": "object", "additionalProperties": TEXT},
        warnings=TEXTS,
        is_baseline={"type": "boolean"},
        report={"anyOf": [report_schema(), {"type": "null"}]},
        **dict.fromkeys(("family", "file_warning", "conditions"), TEXT),
    )


def _standing(outcome: Outcome) -> ClusterStanding:
    passes = outcome in {Outcome.OPEN, Outcome.ACCEPTED}
    return ClusterStanding.HOLDS if passes else ClusterStanding(outcome.value)


@dataclass(frozen=True)
class FleetAudit:
    """The clusters below a `folder`, worst first. `passed_over` counts the files that describe no
    cluster. `version` is that of quorate."""

    version: str
    folder: str
    clusters: tuple[AuditedCluster, ...]
    passed_over: int
    not_checked: Mapping[str, str] = field(default_factory=dict, hash=False)

    @property
    def exit_code(self) -> int:
        """The exit code of `check` for the worst cluster."""
        codes = (NOT_AS_EXPECTED, NOT_USABLE, UNDECIDED, SAYS_NOTHING, ALL_AS_EXPECTED)
        standings = (cluster.standing for cluster in self.clusters if not cluster.is_baseline)
        worst = min(standings, key=list(ClusterStanding).index, default=ClusterStanding.HOLDS)
        return dict(zip(ClusterStanding, codes, strict=True))[worst]

    def to_json(self) -> list[dict[str, Any]]:
        return [cluster.to_json() for cluster in self.clusters]

    def standings(self) -> dict[ClusterStanding, int]:
        """The number of clusters for each standing that occurs, worst first."""
        counts = Counter(cluster.standing for cluster in self.clusters)
        return {standing: counts[standing] for standing in ClusterStanding if counts[standing]}

    def totals(self) -> Mapping[str, int]:
        """The same by the words that people read."""
        counts = Counter(cluster.word for cluster in self.clusters)
        worst_first = ("FAIL", "UNREADABLE", "UNKNOWN", "BASELINE", "PASS")
        return {word: counts[word] for word in worst_first if counts[word]}

    @property
    def gaps(self) -> str:
        """The sentence about the paths that are not checked, if there are any."""
        return not_checked_sentence(self.not_checked)


CLUSTERS = "clusters"
"""The folder for the pages about clusters, beside the page of the fleet."""


def fleet_page(audit: FleetAudit) -> str:
    """The text of `index.html`, which links to the page of each cluster."""
    columns = [*dict.fromkeys(name for cluster in audit.clusters for name in cluster.facts)]
    values = {"columns": columns, "address": _address, "date": today()}
    return render_page("fleet.html.j2", "fleet.js", audit=audit, version=audit.version, **values)


def cluster_page(cluster: AuditedCluster, version: str) -> str:
    """The text of the file that `page_of` names."""
    above = len(PurePosixPath(page_of(cluster.file)).parts) - 1
    home = "../" * above + "index.html"
    return render_page("audited.html.j2", cluster=cluster, version=version, home=home)


def page_of(file: str) -> str:
    """The path of the page about the cluster in `file`, relative to the page of the fleet."""
    return f"{CLUSTERS}/{file}.html"


def _address(cluster: AuditedCluster) -> str:
    return quote(page_of(cluster.file))


FEW = 40
"""If there are more clusters than this, those that pass are counted instead of listed."""


def lines(audit: FleetAudit, page: Path, *, quiet: bool = False) -> Iterator[str]:
    """A quiet report leaves out the clusters that pass."""
    is_short = quiet or len(audit.clusters) > FEW
    # An empty last column, because the last one is aligned to the right.
    rows = [
        (c.word, written(c.name), c.family, written(c.file), written(c.why), "")
        for c in audit.clusters
        if not is_short or c.standing is not ClusterStanding.HOLDS
    ]
    if rows:
        table = plain_columns(
            [("result", "cluster", "family", "file", "what goes wrong", ""), *rows]
        )
        yield from (line.rstrip() for line in table.splitlines())
    if fixes := [f"{written(c.file)}: {fix}" for c in audit.clusters for fix in c.fixes]:
        yield from ("", *map(flowing, fixes), "Commands and other options: quorate advise FILE")
    if not quiet:
        if accepted := [f"{written(c.file)}: {t}" for c in audit.clusters for t in c.accepted]:
            yield from ("", *map(flowing, accepted))
        yield ""
        if audit.gaps:
            yield flowing(audit.gaps)
        if audit.passed_over:
            yield f"{number_of(audit.passed_over, 'other file')} skipped."
        yield f"Page: {Place.of(page)}"
        counts = [f"{count} {word}" for word, count in audit.totals().items()]
        states = Counter((cluster.report or {}).get("state") for cluster in audit.clusters)
        present = "".join(f"; {states[s]} {s}" for s in ("down", "degraded") if states[s])
        yield f"{number_of(len(audit.clusters), 'cluster')}: {', '.join(counts)}{present}."
