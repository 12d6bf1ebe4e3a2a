"""Judges the cells of a table by the titles of their columns."""

import re
from collections.abc import Iterator, Sequence

_HEADER = re.compile(r"\s*+(?:Global|Resource|Sites?|Hosts?|NAME)\s")


def without_columns(text: str, columns: Sequence[tuple[str, str]]) -> tuple[str, list[int]]:
    """Return the text without these columns' cells, and the offsets of the unhealthy rows."""
    lines, unhealthy = text.split("\n"), []
    for offset, title, cell in _cells(text) if columns else ():
        for name, healthy in columns:
            if re.fullmatch(name, title):
                line = lines[offset]
                lines[offset] = line[: cell.start()].ljust(cell.end()) + line[cell.end() :]
                if not re.fullmatch(healthy, cell[0]):
                    unhealthy.append(offset)
    return "\n".join(lines), unhealthy


def _cells(text: str) -> Iterator[tuple[int, str, re.Match[str]]]:
    """Yield each cell with the offset of its row and the title of its column."""
    titles: dict[int, str] = {}
    for offset, line in enumerate(text.split("\n")):
        cells = [*re.finditer(r"\w{3} \w{3} +\d+ [\d:]{8} \d{4}|\S+", line)]
        if _HEADER.match(line):
            titles = {cell.start(): cell[0] for cell in cells}
            continue
        # If some cells are empty, only the alignment shows where the others belong.
        starts = [*titles] if len(cells) == len(titles) else [cell.start() for cell in cells]
        for start, cell in zip(starts, cells, strict=True):
            yield offset, titles.get(start, ""), cell
