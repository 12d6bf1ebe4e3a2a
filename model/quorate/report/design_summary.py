"""Says in a few sentences what separates alternative designs."""

from collections.abc import Collection, Iterator, Mapping, Sequence

from quorate.checker.faults import Step
from quorate.checker.interruptions import Tolerance
from quorate.checker.results import Mark
from quorate.checker.takeovers import DATA_LOSS, RIDE_OUT, TAKEOVER
from quorate.report.design_cells import (
    ABSENT,
    BY_STORAGE,
    NO_WAIT,
    SPLIT_BRAIN,
    UNKNOWN,
    UP,
    Cell,
    Row,
    worst_wait,
)
from quorate.report.findings import Report
from quorate.text import agreeing, enumerated, number_of

_SUBJECTS = {TAKEOVER: "the takeover time", RIDE_OUT: "the ride-out time", DATA_LOSS: "data loss"}
_DATA = {
    Mark.PASS: " without data loss",
    Mark.WARNING: " and may lose recent writes",
    Mark.UNKNOWN: " with unknown data loss",
    Mark.FAIL: " and may lose every copy of some data",
}


def differences(names: Sequence[str], rows: Mapping[Step, Row]) -> Iterator[str]:
    """Describe the first two rows that differ."""
    partitions: list[list[list[str]]] = []
    differing = {fault: row for fault, row in rows.items() if row.differs}
    for fault, row in differing.items():
        alike: dict[str, list[str]] = {}
        cells = {name: cell for name, cell in zip(names, row.cells, strict=True) if cell != ABSENT}
        for name, cell in cells.items():
            alike.setdefault(_effect(cell, [name]), []).append(name)
        # A second fault is worth a sentence only if it divides the designs differently.
        if len(partitions) < 2 and [*alike.values()] not in ([[*names]], *partitions):
            partitions.append([*alike.values()])
            with_site = {n: f"{n} ({site})" for n, site in zip(names, row.sites, strict=False)}
            *first, last = (
                f"{enumerated([with_site.get(n, n) for n in g])} {_effect(cells[g[0]], g)}"
                for g in alike.values()
            )
            contrast = f"{', '.join(first)}, whereas " if first else ""
            clause = "a site fails" if row.sites else as_clause(fault, row.title)
            yield f"If {clause}, {contrast}{last}."
    if not partitions:
        if titles := [f'"{row.title}"' for row in differing.values()]:
            yield f"The designs differ in the extent of the harm under {enumerated(titles)}."
        else:
            yield "No fault in the table is known to separate the designs."


def as_clause(fault: Step, title: str) -> str:
    """The title of a failure domain begins with its name, which keeps its case."""
    return title if fault.kind == "risk" else title[0].lower() + title[1:]


def site_survivors(
    losses: Mapping[str, Sequence[Cell]], costs: Mapping[str, tuple[int, Cell | None]]
) -> str:
    """Name the designs that survive the loss of any site, unless all or none do.

    `costs` has each design's number of nodes, and its wait after a node crashes.
    """
    survivors = [name for name, cells in losses.items() if cells and all(map(_survives, cells))]
    others = [name for name in losses if name not in survivors]
    if not (survivors and others):
        return ""
    verb = agreeing(survivors, "survives", "survive")
    if not all(any(cell.is_down for cell in losses[name]) for name in others):
        verb = f"{agreeing(survivors, 'is', 'are')} known to survive"
    sizes, waits = [], dict[str, list[str]]()
    for name in (*survivors, *others):
        nodes, wait = costs[name]
        sizes.append(f"{name} has {number_of(nodes, 'node')}")
        waits.setdefault((wait or UNKNOWN).text, []).append(name)
    text = f"Only {enumerated(survivors)} {verb} the loss of any one site. {enumerated(sizes)}."
    times = [f"{time} for {enumerated(names)}" for time, names in waits.items()]
    return f"{text} The wait after a node crash is {', and '.join(times)}." if times[1:] else text


def _survives(cell: Cell) -> bool:
    return not cell.is_down and cell.mark is not Mark.UNKNOWN


def in_one_sentence(standing: str, faults: Sequence[tuple[str, Cell]], ride_out: str) -> str:
    """Return a predicate that gives a design's standing and its worst single fault.

    Each fault is a clause with its cell, and of equally bad ones the first is named. `ride_out`
    is given if it is unusually short.
    """
    clause, worst = max(faults, key=lambda fault: _severity(fault[1]), default=("", UP))
    text = standing
    if any(_severity(worst)):
        text += f"; if {clause}, it {_effect(worst, [''])}"
    elif faults:
        text += "; it survives every single fault in the table"
        if all(cell.wait for _, cell in faults):
            wait = worst_wait([cell.wait for _, cell in faults if cell.wait])
            text += " without data loss"
            text += "" if wait == NO_WAIT else f" (longest wait: {wait.text})"
    return f"{text}; it rides out only {ride_out} of isolation" if ride_out else text


def _severity(cell: Cell) -> tuple[bool, ...]:
    data = cell.data.mark if cell.data else Mark.PASS
    return (
        cell.harm == (SPLIT_BRAIN,),
        data is Mark.FAIL,
        cell.is_down,
        cell.mark is Mark.UNKNOWN,
        data is Mark.WARNING,
        cell != UP,
        data is Mark.UNKNOWN,
    )


def _effect(cell: Cell, names: Sequence[str]) -> str:
    if cell.mark is Mark.UNKNOWN and not cell.is_down:
        return "cannot be judged"
    if cell.harm == (SPLIT_BRAIN,):
        return "can have a split brain"
    data = _DATA.get(cell.data.mark, "") if cell.data else ""
    if cell.is_down:
        return f"can be down until an operator acts{data and ','}{data}"
    hazard = "" if cell == UP else f" ({cell.text})"
    if cell.wait in {None, NO_WAIT, UNKNOWN, BY_STORAGE}:
        return f"{agreeing(names, 'survives', 'survive')}{hazard}{data}"
    assert cell.wait is not None
    return f"{agreeing(names, 'takes', 'take')} over after {cell.wait.text}{hazard}{data}"


def ride_out_difference(tolerances: Mapping[str, Tolerance]) -> Iterator[str]:
    """Name the price of a quick takeover, which the table of faults does not show."""
    known = sorted((one.least, name) for name, one in tolerances.items() if one.time)
    if known:
        hasty, patient = known[0][1], known[-1][1]
        if tolerances[hasty].is_much_shorter_than(tolerances[patient]):
            yield (
                f"If a node is briefly isolated, {patient} rides out {tolerances[patient].time}, "
                f"whereas {hasty} rides out only {tolerances[hasty].time}."
            )


def objectives_sentence(reports: Mapping[str, Report], partly_met: Collection[str] = ()) -> str:
    """Say which designs meet their objectives, or else which meet their requirements."""
    has_objectives = any(report.objectives for report in reports.values())
    groups: dict[tuple[str, str], list[str]] = {}
    for name, report in sorted(reports.items(), key=lambda item: -item[1].mark.rank):
        verbs = standing(report, has_objectives=has_objectives, is_partial=name in partly_met)
        groups.setdefault(verbs, []).append(name)
    text = "; ".join(f"{enumerated(g)} {agreeing(g, *verbs)}" for verbs, g in groups.items())
    return f"{text}." if has_objectives else f"No objectives are set, and {text}."


def standing(report: Report, *, has_objectives: bool, is_partial: bool) -> tuple[str, str]:
    """Return the predicate for one design and for several."""
    marks = {result.mark for result in report.objectives}
    if has_objectives and not marks:
        return "sets no objectives", "set no objectives"
    if Mark.FAIL in marks:
        missed = [_SUBJECTS[one.id] for one in report.objectives if one.mark is Mark.FAIL]
        what = f"the {agreeing(missed, 'objective', 'objectives')} for {enumerated(missed)}"
        if len(missed) == len(report.objectives) == 2:
            what = "both objectives"
        return f"misses {what}", f"miss {what}"
    if report.mark is Mark.FAIL:
        return "fails a requirement", "fail a requirement"
    if report.mark is Mark.UNKNOWN:
        return "has an unknown result", "have unknown results"
    noun = "objectives" if marks else "requirements"
    proviso = ", but only for the required faults" if is_partial else ""
    return f"meets its {noun}{proviso}", f"meet their {noun}{proviso}"
