"""Sets alternative designs side by side, with the answers of check, what-if and availability."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from math import inf
from typing import Any

from quorate.checker.data_loss import DataLoss
from quorate.checker.family import OnRequest
from quorate.checker.faults import Step
from quorate.checker.layout import Layout, PlacedCopy
from quorate.checker.objectives import Estimate
from quorate.checker.results import Mark
from quorate.checker.takeovers import DATA_LOSS, TAKEOVER, Takeover
from quorate.checker.waits import ESTIMATE, STORAGE_FAILOVER
from quorate.errors import ALL_AS_EXPECTED
from quorate.report.design_cells import (
    ABSENT,
    BY_STORAGE,
    CLUSTER_DOWN,
    DATA_CELLS,
    HAZARD,
    NO_LOSS,
    NOT_TRIED,
    OPERATOR,
    PARTLY_MET,
    SERVICES_DOWN,
    SPLIT_BRAIN,
    UNKNOWN,
    UP,
    Cell,
    Row,
    ride_out_cell,
    wait_cell,
    worst_wait,
)
from quorate.report.design_summary import (
    as_clause,
    differences,
    in_one_sentence,
    objectives_sentence,
    ride_out_difference,
    site_survivors,
    standing,
)
from quorate.report.faults import LOSES_PATH, Fate
from quorate.report.findings import NOUNS, Report
from quorate.report.impact import Impact
from quorate.report.text.availability import Availability, minutes
from quorate.report.text.results import some
from quorate.report.text.table import fitted_columns, flowing, labelled
from quorate.text import abridged, capital, enumerated, escaped, number_of, written

REQUIREMENTS, DOWNTIME = "Requirements", "Downtime, min/year"

_TITLES = {
    "crash": "A node crashes",
    "shutdown": "A node is shut down",
    "isolate": "A node is isolated",
    "lose-witness": "The witness fails",
    "partition": "The sites are split",
    "lose-link": "A site link fails",
    "lose-storage": "Shared storage fails",
}
"""These faults share a row, because designs need not have the same nodes and links."""

TWO_CRASHES, UNPLACED_LOSS = Step("two-crashes"), Step("lose-site")
_CRASH, _STORAGE_LOSS = Step("crash"), Step("lose-storage")

_SITES, _STORAGE, _DOMAINS = "site failures", "storage failures", "failure domains"

_HAZARDS = {
    Fate.CUT_OFF: "may be unreachable",
    Fate.LOST_WRITE: "may lose writes",
    Fate.DUAL_ACTIVITY: "may run twice",
    Fate.BRIEF_SPLIT_BRAIN: "brief split brain",
}


def _site_title(names: Iterable[str]) -> str:
    return f"Site {' / '.join(map(written, dict.fromkeys(names)))} fails"


@dataclass(frozen=True)
class Design:
    """One alternative. `double_crashes` is None if it has too many nodes to try them all."""

    name: str
    layout: Layout
    report: Report
    impacts: Sequence[Impact]
    double_crashes: Sequence[Impact] | None
    availability: Availability
    hosts: Mapping[str, Sequence[str]]
    """The nodes on which each service may run before any fault."""
    takeovers: Sequence[Takeover] = ()
    estimate: Estimate | None = None
    site_rows: Mapping[str | None, Step] = field(default_factory=dict)
    """The row of each site in a table. None is the only site of a design that declares none."""
    only_site: Cell | None = None
    """The effect of losing everything, if the design is in one place and the table has sites."""

    @property
    def placements(self) -> list[str]:
        """Say where the services run, with one phrase for those that share their nodes."""
        services: dict[str, list[str]] = {}
        for name, nodes in self.hosts.items():
            where = f"on {nodes[0]}" if len(nodes) == 1 else f"can run on {some(nodes)}"
            services.setdefault(where, []).append(name)
        return [f"{some(names)} {where}" for where, names in services.items()]

    def copies_at(self, site: str | None, node: str | None) -> list[tuple[str, str]]:
        """Return the names and the kind of the copies on a node, or else on a site's storage."""
        names: dict[str, dict[str, None]] = {}
        for copy in self.layout.copies or _streamed_copies(self.layout):
            if copy.node == node and (node or copy.site == site):
                names.setdefault(copy.kind, {})[copy.name] = None
        return [(enumerated(abridged([*alike], 2)), kind) for kind, alike in names.items()]

    @cached_property
    def parts(self) -> dict[str, Cell]:
        sites = Counter(node.site for node in self.layout.nodes)
        nodes = [f"{count} in {site}" if site else str(count) for site, count in sites.items()]
        parts = {"Nodes": Cell(", ".join(nodes)), "Witness": Cell("none")}
        if witness := self.layout.witness:
            where = f" in {witness.site}" if witness.site else ""
            where = f" on {witness.on_node}" if witness.on_node else where
            parts["Witness"] = Cell(witness.name.removesuffix(" witness") + where)
        return parts

    def row_of(self, fault: Step) -> Step:
        """Return the fault that stands for this one in a table."""
        if fault.kind in _TITLES:
            return Step(fault.kind)
        if fault.kind == "lose-site" and fault.targets:
            return self.site_rows.get(fault.targets[0][0], fault)
        return fault

    @cached_property
    def sites(self) -> dict[Step, str | None]:
        """The design's own site in each row about the loss of a site."""
        own = {self.row_of(Step.of("lose-site", [site])): site for site in self.layout.sites}
        return own | {row: site for site, row in self.site_rows.items()}

    def title_of(self, row: Step) -> str:
        """Describe a row's fault in the design's own names."""
        if row in self.sites:
            site = self.sites[row]
            return _site_title([site]) if site else "Its only site fails"
        if row.kind == "risk":
            return f"{written(row.targets[0][0])} fails"
        titles = {
            TWO_CRASHES: "Two nodes crash",
            UNPLACED_LOSS: "The nodes without a site fail",
            **{impact.fault.single: impact.fault.title for impact in self.impacts},
        }
        return _TITLES.get(row.kind) or titles[row]

    @cached_property
    def faults(self) -> dict[Step, Cell]:
        alike: dict[Step, list[Impact]] = {}
        for impact in self.impacts:
            alike.setdefault(self.row_of(impact.fault.single), []).append(impact)
        cells = {row: self._worst(impacts) for row, impacts in alike.items()}
        pairs = self.double_crashes
        cells[TWO_CRASHES] = NOT_TRIED if pairs is None else self._worst(pairs)
        for name in self.layout.failure_domains:
            cells[Step.of("risk", [name])] = self._loss_of(name)
        if arrays := [one for one in self.takeovers if one.fault.kind == "lose-storage"]:
            cells[_STORAGE_LOSS] = self._loss_of_storage(arrays)
        cells = {row: self._with_answers(row, cell) for row, cell in cells.items()}
        if self.only_site:
            cells[self.site_rows.get(None) or min(self.site_rows.values())] = self.only_site
        elif self.site_rows and self._has_unnamed_site:
            cells[UNPLACED_LOSS] = replace(UNKNOWN, wait=UNKNOWN, data=UNKNOWN)
        return cells

    @property
    def site_losses(self) -> list[Cell]:
        return [cell for row, cell in self.faults.items() if row.kind == "lose-site"]

    @property
    def _has_unnamed_site(self) -> bool:
        """Whether nodes without a site may fail together. One among others fails as in a crash."""
        unplaced = [node for node in self.layout.nodes if not node.site]
        return len(unplaced) > 1 or len(unplaced) == len(self.layout.nodes)

    def _with_answers(self, row: Step, cell: Cell) -> Cell:
        takeovers = [one for one in self.takeovers if self.row_of(one.fault) == row]
        # A takeover finds the services wherever they can be, and what-if only where they are now.
        if cell == UP and any(one.outages for one in takeovers):
            cell = self._stranded(takeovers, is_certain=False)
        cell = cell.with_answers(takeovers)
        # The estimate excuses an isolated node that keeps quorum, but no timer ends that outage.
        impacts = (one for one in self.impacts if self.row_of(one.fault.single) == row)
        is_blocked = any(one.blocks_clients and not one.path_condition for one in impacts)
        return replace(cell, wait=OPERATOR) if cell.wait and is_blocked else cell

    @cached_property
    def estimates(self) -> dict[str, Cell]:
        """The worst wait and data answer in the column, and whether each objective is met."""
        waits = [cell.wait for cell in self.faults.values() if cell.wait]
        losses = [cell.data for cell in self.faults.values() if cell.data]
        if not (self.estimate and waits):
            return {}
        wait, data = worst_wait(waits), max(losses, key=[*DATA_CELLS.values()].index)
        cells = {"Longest wait": wait, "Worst data loss": data}
        cells["Ride-out time"] = ride_out_cell(self.estimate.tolerance)
        if clients := [part for takeover in self.takeovers for part in takeover.wait.clients]:
            cells["Clients' extra wait"] = Cell(max(clients, key=lambda part: part.most).time)
        objectives, words = self.estimate.objectives, {Mark.PASS: "met", Mark.FAIL: "MISSED"}
        is_bounded = wait.mark is Mark.NOTE and BY_STORAGE not in waits
        is_in_time = is_bounded and wait.harm[0] <= (objectives.takeover or 0)
        for result in self.estimate.results:
            title = capital(objectives.texts[result.id].removeprefix("a "))
            cells[title] = Cell(words.get(result.mark, "unknown"), result.mark)
            is_always_met = {TAKEOVER: is_in_time, DATA_LOSS: data == NO_LOSS}.get(result.id, True)
            if result.mark is Mark.PASS and not is_always_met:
                cells[title] = PARTLY_MET
        return cells

    @cached_property
    def omissions(self) -> frozenset[str]:
        """The kinds of faults that may stop this design, but that its downtime leaves out."""
        is_omitted = {
            _SITES: self._has_unnamed_site,
            _STORAGE: self.faults.get(_STORAGE_LOSS, UP).mark is Mark.FAIL,
            _DOMAINS: not self.layout.failure_domains,
            "partial faults": "partial_faults" not in (self.availability.data or {}),
        }
        return frozenset(kind for kind in is_omitted if is_omitted[kind])

    @cached_property
    def totals(self) -> dict[str, Cell]:
        others = [] if self.report.exit_code else self.report.marked(Mark.WARNING, Mark.ACCEPTED)
        counts = Counter(NOUNS[finding.mark] for finding in others)
        verdict = [self.report.mark.name, *(number_of(n, noun) for noun, n in counts.items())]
        harm = -self.report.mark.rank, counts[NOUNS[Mark.WARNING]]
        outage = replace(self._outage_size(), omissions=self.omissions & {_SITES, _STORAGE})
        return {
            "Smallest outage": outage,
            DOWNTIME: replace(self._downtime(), omissions=self.omissions),
            REQUIREMENTS: Cell(", ".join(verdict), self.report.mark, harm=harm),
        }

    @property
    def headline(self) -> str:
        findings = self.report.marked(Mark.FAIL, Mark.UNKNOWN, Mark.WARNING, Mark.ACCEPTED)
        if not findings and any(cell.is_down for cell in self.site_losses):
            return "It meets its requirements, which allow an outage if a site fails."
        if not findings:
            return "It meets its requirements."
        first = findings[0]
        return first.text if self.report.exit_code else f"{first.mark.value.title()}: {first.text}"

    @property
    def conditions(self) -> Iterator[str]:
        yield from (*self.report.conditions, *self.availability.conditions)
        for impact in self.impacts:
            yield from impact.conditions
            if impact.path_condition:
                yield impact.path_condition
        # Unless an impact has this condition, its cell shows the case in which the path remains.
        loses_path = self.layout.witness and LOSES_PATH.format(self.layout.witness.name)
        for takeover in self.takeovers:
            yield from (condition for condition in takeover.conditions if condition != loses_path)
        if self.estimate and self.estimate.tolerance.time:
            yield from self.estimate.tolerance.conditions
        if self.only_site and self.only_site.mark is Mark.FAIL:
            yield "all nodes and their storage are in one site, because the files name no other"

    @property
    def doubts(self) -> Iterator[str]:
        """The reasons for the cells that say "unknown"."""
        reasons = (impact.doubt for impact in (*self.impacts, *(self.double_crashes or ())))
        return filter(None, (next(filter(None, reasons), None), self.availability.reason))

    @property
    def open_answers(self) -> Iterator[str]:
        """One reason each for the waits and for the data answers that are unknown."""
        timed = (one for one in self.takeovers if not one.outages and one.wait != STORAGE_FAILOVER)
        waits = (one.wait.unknown for one in timed)
        losses = (one.data.why for one in self.takeovers if one.data.loss is DataLoss.UNKNOWN)
        return (next(filter(None, reasons), "") for reasons in (waits, losses))

    @cached_property
    def smallest_outage(self) -> tuple[int, str] | None:
        """The fewest faults that are known to cause an outage, and an example in words."""
        outages = [(o.size, f"{o.faults} can stop {o.stopped}") for o in self.availability.outages]
        # The estimate leaves out some faults that the table shows, such as an isolated node.
        for impact in (*self.impacts, *(self.double_crashes or ())):
            if impact.is_outage:
                size = 1 if impact in self.impacts else 2
                stopped = "the cluster" if impact.is_fatal else some(impact.stopped)
                is_split = Fate.SPLIT_BRAIN in impact.fates
                harm = "cause a split brain" if is_split else f"stop {stopped}"
                outages.append((size, f'"{impact.fault.step}" can {harm}'))
        for row, cell in self.faults.items():
            if cell.is_down and row != TWO_CRASHES:
                outages.append((1, f'"{self.title_of(row)}" can cause an outage'))
        return min(outages, key=lambda outage: outage[0], default=None)

    def _worst(self, impacts: Sequence[Impact]) -> Cell:
        """Return the worst effect of similar faults, and how many of them do any harm."""
        ranked = sorted(impacts, key=Impact.rank)
        harmful = [cell for cell in map(self._effect, ranked) if cell != UP]
        if not harmful:
            return UP if impacts else ABSENT
        return harmful[0].counted(len(harmful), len(impacts))

    def _effect(self, impact: Impact) -> Cell:
        if impact.doubt and not impact.is_outage:
            return UNKNOWN
        if Fate.SPLIT_BRAIN in impact.fates:
            return Cell("SPLIT BRAIN", Mark.FAIL, harm=(SPLIT_BRAIN,))
        if impact.needs_administrator:
            return replace(self._outage((), is_certain=True), text="DOWN, failover is manual")
        fates = impact.fates - {Fate.CUT_OFF} if impact.path_condition else impact.fates
        hazard = next((fate for fate in _HAZARDS if fate in fates), None)
        if impact.is_outage:
            stopped = [] if Fate.STOPS in fates else impact.stopped
            is_certain = (Fate.ROLE_FAILS if stopped else Fate.STOPS) in impact.certain
            return self._outage(stopped, hazard, is_certain=is_certain)
        return Cell(_HAZARDS[hazard], Mark.WARNING, harm=(HAZARD, -hazard.rank)) if hazard else UP

    def _outage(
        self, services: Sequence[str], hazard: Fate | None = None, *, is_certain: bool
    ) -> Cell:
        who = (
            number_of(len(services), self.layout.service_noun)
            if services[1:]
            else "".join(services)
        )
        text = f"{who} {'DOWN' if is_certain else 'may be DOWN'}".lstrip()
        text += f", {_HAZARDS[hazard]}" if hazard else ""
        extent = SERVICES_DOWN if services else CLUSTER_DOWN
        return Cell(text, Mark.FAIL, harm=(extent, len(services), is_certain, bool(hazard)))

    def _loss_of(self, domain: str) -> Cell:
        """what-if has no step for a failure domain, but availability tries each."""
        if self.availability.data is None:
            return UNKNOWN
        for harm in self.availability.data["risks"]:
            if harm["risk"] == domain:
                return self._outage(harm["groups"], is_certain=not harm["hangs_on_a_choice"])
        return UNKNOWN if any(self.doubts) else UP

    def _loss_of_storage(self, arrays: Sequence[Takeover]) -> Cell:
        harmful = [one for one in arrays if one.outages]
        if not harmful:
            return UNKNOWN if any(wait_cell(one.wait) == UNKNOWN for one in arrays) else UP
        return self._stranded(harmful, is_certain=True).counted(len(harmful), len(arrays))

    def _stranded(self, takeovers: Sequence[Takeover], *, is_certain: bool) -> Cell:
        worst = max(takeovers, key=lambda one: ("" in one.outages, len(one.outages)))
        return self._outage(() if "" in worst.outages else worst.outages, is_certain=is_certain)

    def _outage_size(self) -> Cell:
        if self.smallest_outage is None:
            return UNKNOWN if self.availability.reason else Cell("none found", harm=(-inf,))
        size, _ = self.smallest_outage
        faults = number_of(size, "fault")
        if size <= 1:
            return Cell(faults, Mark.FAIL, harm=(-size,))
        single_faults = (cell for cell in self.faults.values() if cell.wait)
        is_open = any(self.doubts) or any(cell.mark is Mark.UNKNOWN for cell in single_faults)
        return Cell(f"{faults} or fewer" if is_open else faults, harm=(-size,))

    def _downtime(self) -> Cell:
        """Return the downtime of the least available service, as a range if some is unknown."""
        uptimes = self.availability.uptimes
        if not uptimes or any(impact.doubts for impact in self.impacts):
            return UNKNOWN
        best, worst = min(one.most for one in uptimes), min(one.least for one in uptimes)
        text = " to ".join(dict.fromkeys((minutes(best), minutes(worst))))
        text += f", plus {_STORAGE}" if _STORAGE in self.omissions else ""
        return Cell(text, harm=(float(1 - worst), float(1 - best)))


def _streamed_copies(layout: Layout) -> Iterator[PlacedCopy]:
    for name, streams in layout.replication.items():
        for stream in streams:
            kind = "synchronous" if stream.is_synchronous else "asynchronous"
            yield PlacedCopy(name, kind, node=stream.target)
    yield from (PlacedCopy(name, place) for name, place in layout.storage.items())


def _rows(columns: Sequence[Mapping[str, Cell]]) -> list[Row]:
    titles = dict.fromkeys(t for column in columns for t, cell in column.items() if cell != ABSENT)
    return [Row(title, [column.get(title, ABSENT) for column in columns]) for title in titles]


@dataclass(frozen=True)
class DesignTable:
    """The result of `compare_designs`. No design is the "before", so the exit code is always 0."""

    designs: Sequence[Design]
    exit_code = ALL_AS_EXPECTED

    @cached_property
    def fault_rows(self) -> dict[Step, Row]:
        """The rows about faults, with the most important differences first."""
        faults = {f: None for d in self.designs for f, cell in d.faults.items() if cell != ABSENT}
        rows = sorted(((f, self._row(f)) for f in faults), key=lambda pair: pair[1].title)
        rows.sort(key=lambda pair: pair[1].importance if pair[1].differs else (), reverse=True)
        return dict(rows)

    def _row(self, fault: Step) -> Row:
        cells = [design.faults.get(fault, ABSENT) for design in self.designs]
        owners = [design for design in self.designs if fault in design.faults]
        sites = [design.sites.get(fault) for design in owners]
        if len({*sites}) == 1:
            return Row(owners[0].title_of(fault), cells)
        own = [
            written(design.sites[fault] or "its only site") if fault in design.faults else ""
            for design in self.designs
        ]
        return Row(_site_title(filter(None, sites)), cells, own)

    @cached_property
    def sections(self) -> dict[str, list[Row]]:
        """The rows below each heading, with the differences first."""
        parts = _rows([design.parts for design in self.designs])
        faults = [*self.fault_rows.values()]
        sections = {
            "Differences": [row for row in (*parts, *faults) if row.differs],
            "Overall": [
                *_rows([design.estimates for design in self.designs]),
                *_rows([self._totals(design) for design in self.designs]),
            ],
            "Unknown": [row for row in faults if not row.differs and UNKNOWN in row.cells],
            "No difference": [row for row in faults if not (row.differs or UNKNOWN in row.cells)],
        }
        return {heading: rows for heading, rows in sections.items() if rows}

    def _totals(self, design: Design) -> Mapping[str, Cell]:
        """Withhold a downtime that leaves out faults which another design's downtime covers."""
        omitted = design.omissions - frozenset.intersection(*(d.omissions for d in self.designs))
        if not omitted or design.totals[DOWNTIME] == UNKNOWN:
            return design.totals
        text = f"not comparable: omits {enumerated(sorted(omitted))}"
        return design.totals | {DOWNTIME: Cell(text, Mark.UNKNOWN)}

    @property
    def summary(self) -> list[str]:
        """Sentences on what separates the designs, and on which of them meet the objectives."""
        names = [design.name for design in self.designs]
        reports = {design.name: design.report for design in self.designs}
        partly = [d.name for d in self.designs if PARTLY_MET in d.estimates.values()]
        standings = objectives_sentence(reports, partly)
        tolerances = {d.name: d.estimate.tolerance for d in self.designs if d.estimate}
        of_faults = differences(names, self.fault_rows)
        return [*of_faults, *ride_out_difference(tolerances), standings]

    @property
    def opening(self) -> str:
        """Which designs survive the loss of a site, and what that costs, unless all or none do."""
        losses = {design.name: design.site_losses for design in self.designs}
        costs = {d.name: (len(d.layout.nodes), d.faults.get(_CRASH, UP).wait) for d in self.designs}
        return site_survivors(losses, costs)

    @property
    def predicates(self) -> dict[str, str]:
        """One sentence for each design, by the name that is its subject."""
        tolerances = [design.estimate.tolerance for design in self.designs if design.estimate]
        predicates = {}
        for index, design in enumerate(self.designs):
            verb, _ = standing(
                design.report,
                has_objectives=bool(design.report.objectives),
                is_partial=PARTLY_MET in design.estimates.values(),
            )
            faults = [
                (as_clause(fault, design.title_of(fault)), row.cells[index])
                for fault, row in self.fault_rows.items()
                if fault != TWO_CRASHES and row.cells[index] != ABSENT
            ]
            own = design.estimate and design.estimate.tolerance
            ride_out = own.time if own and any(map(own.is_much_shorter_than, tolerances)) else ""
            predicates[design.name] = in_one_sentence(verb, faults, ride_out)
        return predicates

    @property
    def outages(self) -> list[str]:
        """An example of each design's smallest outage."""
        names: dict[str, list[str]] = {}
        for design in self.designs:
            if design.smallest_outage:
                names.setdefault(design.smallest_outage[1], []).append(design.name)
        return [f"In {enumerated(same)}, {example}." for example, same in names.items()]

    @property
    def legend(self) -> str:
        cells = [cell for design in self.designs for cell in design.faults.values()]
        has_storage = any(cell.wait == BY_STORAGE for cell in cells)
        storage = ", but not the time of a storage failover" if has_storage else ""
        has_count = any(cell.has_count for cell in cells)
        count = '"(1 of 3)" means that one of three such faults does harm. ' if has_count else ""
        return (
            f'{count}"Up" includes a failover, and running on one side of a split. The downtime is '
            "an estimate for the least available service, without failover time, "
            "software faults, storage failures or isolated nodes. The longest wait and the worst "
            f"data loss cover every single fault in the table, required or not{storage}. The "
            "ride-out time is the longest isolation of a node to which no timer reacts. "
            f"{ESTIMATE}"
        )

    @property
    def conditions(self) -> list[str]:
        return self._merged(design.conditions for design in self.designs)

    @property
    def doubts(self) -> list[str]:
        doubts = self._merged((*design.doubts, *design.open_answers) for design in self.designs)
        if spread := [design.name for design in self.designs if design.only_site == UNKNOWN]:
            doubts.append(f"the files do not show each node's site for {enumerated(spread)}")
        if manual := [design.name for design in self.designs if design.layout.manual_sites]:
            doubts.append(
                f"the time that a manual failover saves is not estimated for {enumerated(manual)}"
            )
        return doubts

    @property
    def rates(self) -> list[str]:
        return self._merged(design.availability.rates for design in self.designs)

    @property
    def skipped(self) -> list[str]:
        """The requirements that are switched off. A design's optional checks are left out."""
        return self._merged(
            [text for text in design.report.skipped if not isinstance(text, OnRequest)]
            for design in self.designs
        )

    @property
    def caveats(self) -> list[str]:
        return self._merged([design.report.caveat] for design in self.designs)

    def _merged(self, texts: Iterable[Iterable[str]]) -> list[str]:
        """List each text once, with the names of its designs unless it applies to all."""
        owners: dict[str, list[str]] = {}
        for design, own in zip(self.designs, texts, strict=True):
            for text in dict.fromkeys(filter(None, own)):
                owners.setdefault(text, []).append(design.name)
        return [
            text if len(names) == len(self.designs) else f"{text} (for {enumerated(names)})"
            for text, names in owners.items()
        ]

    def lines(self) -> Iterator[str]:
        table = [["", *(design.name for design in self.designs)]]
        for heading, rows in self.sections.items():
            table.append([f"{heading}:", *[""] * len(self.designs)])
            for row in rows:
                table.append([f"  {row.title}", *(cell.text for cell in row.cells)])
                if row.sites:
                    table.append(["    site", *row.sites])
                answers = {"wait": [c.wait for c in row.cells], "data": [c.data for c in row.cells]}
                for label, cells in answers.items():
                    if any(cells):
                        table.append([f"    {label}", *(c.text if c else "" for c in cells)])
        yield fitted_columns([[*map(escaped, line)] for line in table])
        yield ""
        yield from (flowing(escaped(" ".join(self.summary)), always=True), "")
        if self.outages:
            yield "Examples of the smallest outage:"
            yield from (flowing(f"  {escaped(text)}", always=True) for text in self.outages)
            yield ""
        yield flowing(self.legend, always=True)
        for label, texts in (("unknown", self.doubts), ("only if", self.conditions)):
            yield from (flowing(labelled(label, escaped(text)), always=True) for text in texts)

    def to_json(self) -> dict[str, Any]:
        return {
            "designs": [
                {
                    "name": d.name,
                    "report": d.report.to_json(),
                    "takeovers": [takeover.to_json() for takeover in d.takeovers],
                }
                for d in self.designs
            ],
            "rows": [
                {
                    "title": row.title,
                    "differs": row.differs,
                    "cells": [cell.to_json() for cell in row.cells],
                }
                for rows in self.sections.values()
                for row in rows
            ],
            "summary": self.summary,
            "smallest_outages": self.outages,
            "conditions": self.conditions,
            "unknown": self.doubts,
            "rates": self.rates,
        }
