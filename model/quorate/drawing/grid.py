"""A trace as a grid, with a column for each node and a row for each step."""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import combinations, groupby, pairwise
from math import inf

from quorate.drawing.figure import Body
from quorate.drawing.looks import COLOURS, FADED, SITE, Look
from quorate.drawing.metrics import text_width, wrapped
from quorate.drawing.panels import NAME_SIZE, Caption
from quorate.drawing.paragraphs import text_block, words
from quorate.drawing.shapes import (
    FADED_TEXT,
    FAINT_FRAME,
    SHEET,
    TEXT,
    WRONG,
    Block,
    Box,
    Line,
    Shape,
    column,
)
from quorate.text import LISTED, abridged, enumerated, quoted, written

_SIZE, _GAP, _PADDING = 12.0, 5.0, 6.0
_CAPTION_WIDTH, _CUT_WIDTH, _LOOP_WIDTH, _LINK_HEIGHT = 230.0, 28.0, 76.0, 18.0
_LEAST_ROOM, _MOST_ROOM, _WIDEST_LANE = 570.0, 860.0, 260.0
_MOST_ROLES, _MOST_ROWS = 4, 10


@dataclass(frozen=True)
class Column:
    """A node, or something that `stands_aside` to the right of the nodes, such as a witness."""

    name: str
    site: str | None = None
    notes: tuple[str, ...] = ()
    stands_aside: bool = False


@dataclass(frozen=True)
class Tile:
    """One column in one state, with labels for its `roles` and for the `cause` of a violation.

    `partition` has the columns that it can reach, and `cut_from` those to which only the direct
    link has failed.
    """

    lines: tuple[str, ...]
    look: Look
    roles: tuple[str, ...] = ()
    partition: frozenset[str] = frozenset()
    cause: str = ""
    cut_from: frozenset[str] = frozenset()


@dataclass(frozen=True)
class GridRow:
    """Some steps, and the state after the last of them."""

    caption: Caption
    tiles: Sequence[Tile]


@dataclass(frozen=True)
class Grid:
    """A trace, in which the steps after `loop_start` repeat forever.

    With a `partition_word`, adjacent nodes in the same state share a box.
    """

    columns: Sequence[Column]
    rows: Sequence[GridRow]
    loop_start: int | None = None
    partition_word: str = ""
    least_width: float = 118.0


def drawn(grid: Grid) -> Body:
    """Lay the grid out, folding steps and columns if there are many."""
    grid = replace(grid, rows=_folded(grid))
    lanes = _lanes(grid)
    indent = max(text_width(row.caption.number, NAME_SIZE, True) for row in grid.rows) + 8
    left = indent + _CAPTION_WIDTH + _GAP
    head = _head(grid, lanes)
    width, y = left + head.width, head.height
    shapes, states = [*head.at(left, 0)], list[Box]()
    spans = [[*_spans(grid, lanes, row)] for row in grid.rows]
    spans[1:-1] = [_faded(row, before) for before, row in pairwise(spans[:-1])]
    for row, boxes in zip(grid.rows, spans, strict=True):
        caption, step = row.caption, row.caption.steps[-1]
        number = text_block(f"number {step}", caption.number, indent, NAME_SIZE, bold=True)
        text = text_block(f"caption {step}", caption.text, _CAPTION_WIDTH, NAME_SIZE)
        height = max(text.height, *(box.contents.height + 2 * _PADDING for box in boxes)) + 2 * _GAP
        top = y + (height - text.height) / 2
        shapes += (*number.at(0, top), *text.at(indent, top))
        for box in boxes:
            shapes += box.block(height - 2 * _GAP).at(left + box.x, y + _GAP)
        network = _network(grid, lanes, row, height)
        shapes += network.at(left, y)
        states += [Box("", 0, y, width, network.height)] * len(caption.steps)
        y += network.height
    if grid.loop_start is not None:
        shapes += _loop(states, grid.loop_start)
        width += _LOOP_WIDTH
    return Body(Block(width, y, tuple(shapes)), states)


def _folded(grid: Grid) -> list[GridRow]:
    """Fold a long trace from its middle outwards, first where no column changes its look."""
    rows = grid.rows
    looks = [[(tile.look, tile.partition) for tile in row.tiles] for row in rows]
    foldable = [n for n in range(2, len(rows) - 1) if rows[n].caption.steps[-1] != grid.loop_start]
    foldable.sort(key=lambda n: (looks[n] != looks[n - 1], abs(n - len(rows) / 2)))
    hidden: set[int] = set()
    while len(rows) - sum(n + 1 in hidden for n in hidden) > _MOST_ROWS:
        hidden.add(foldable.pop(0))
    folded: list[GridRow] = []
    for number, row in enumerate(rows):
        caption = row.caption
        if {number - 1, number} <= hidden:
            steps = range(folded.pop().caption.steps.start, caption.steps.stop)
            caption = Caption(steps, f"{len(steps)} steps, ending with: {caption.text}")
        folded.append(GridRow(caption, row.tiles))
    return folded


@dataclass(frozen=True)
class _Lane:
    """The place of one column, or of several that are alike, given by their indices."""

    columns: Sequence[int]
    x: float
    width: float


def _lanes(grid: Grid) -> list[_Lane]:
    """Place the columns, with room for the cuts. Of many, those that fare alike share a lane."""
    alike: dict[object, list[int]] = {}
    for index in _order(grid):
        history = replace(grid.columns[index], name=""), *(row.tiles[index] for row in grid.rows)
        alike.setdefault(history if len(grid.columns) > LISTED else index, []).append(index)
    groups = [*alike.values()]
    # Each lane gets the width that its text needs, and then all grow or shrink to fill the room.
    wanted = [_wanted_width(grid, own[0]) for own in groups]
    scale = min(_MOST_ROOM / sum(wanted), 1)
    spare = max(_LEAST_ROOM - sum(wanted), 0) / len(groups)
    cuts = {cut for row in grid.rows for cut in _cuts([row.tiles[own[0]] for own in groups])}
    lanes, x = [], 0.0
    for number, own in enumerate(groups):
        x += _CUT_WIDTH if number in cuts else 0
        lanes.append(_Lane(own, x, max(grid.least_width, wanted[number] * scale + spare)))
        x += lanes[-1].width
    return lanes


def _wanted_width(grid: Grid, index: int) -> float:
    tiles = [row.tiles[index] for row in grid.rows]
    texts = [text for tile in tiles for text in (*tile.lines, *tile.roles, *tile.cause.split(" "))]
    # Wrapping joins a count such as "1 of 4 votes" with spaces that are measured as wider.
    lines = (line for text in texts for line in wrapped(text, inf, _SIZE))
    widths = [text_width(line, _SIZE) + 5 * _PADDING for line in lines]
    longest = max(text_width(grid.columns[index].name, NAME_SIZE, True), *widths)
    return max(grid.least_width, min(longest + 2 * _GAP, _WIDEST_LANE))


def _order(grid: Grid) -> list[int]:
    """Order the columns so that each site stays together, and if possible each partition."""
    columns, sites = grid.columns, [own.site for own in grid.columns]
    last = {own.site for own in columns if own.stands_aside}
    nodes = [index for index, own in enumerate(columns) if not own.stands_aside]
    nodes.sort(key=lambda index: (sites[index] in last, sites.index(sites[index])))
    rank = {columns[index].name: number for number, index in enumerate(nodes)}
    # Only a shared box is worth moving a node that is down out of the way, and not out of its site.
    is_any_row = grid.partition_word and not any(sites)
    rows = [row.tiles for row in reversed(grid.rows) if is_any_row or any(_cuts(row.tiles))]

    def position(index: int) -> list[int]:
        own = rank[columns[index].name]
        return [min(map(rank.__getitem__, row[index].partition), default=own) for row in rows]

    nodes.sort(key=position)
    by_site = [
        [index for index in nodes if sites[index] == site]
        for site in dict.fromkeys(sites[index] for index in nodes)
    ]
    # A partition that spans two sites is in one piece only if its nodes meet at their border.
    orders = (
        [
            index
            for number, members in enumerate(by_site)
            for index in (members[::-1] if number % 2 == mirrored else members)
        ]
        for mirrored in (None, 0, 1)
    )

    def cut_count(order: Sequence[int]) -> int:
        return sum(len([*_cuts([row[index] for index in order])]) for row in rows)

    return min(orders, key=cut_count) + [n for n, own in enumerate(columns) if own.stands_aside]


def _cuts(tiles: Sequence[Tile]) -> Iterator[int]:
    """Yield the index of each tile that has no connection to the nearest partition on its left."""
    sides = [(index, tile.partition) for index, tile in enumerate(tiles) if tile.partition]
    return (index for (_, left), (index, right) in pairwise(sides) if left.isdisjoint(right))


def _named(names: Sequence[str]) -> str:
    forms = [quoted(written(name)) for name in names]
    return enumerated(abridged(forms, 2, "others") if len(forms) > 4 else forms)


def _head(grid: Grid, lanes: Sequence[_Lane]) -> Block:
    """Name the lanes, below a bracket for each site."""
    sites = []
    for site, same in groupby(lanes, key=lambda lane: grid.columns[lane.columns[0]].site):
        x, width = _extent([*same])
        if site is not None:
            sites.append((x, words(f"site {x:.0f}", [written(site)], width, _SIZE)))
    y = max((label.height + 3 for _, label in sites), default=0)
    shapes, height = list[Shape](), 0.0
    for x, label in sites:
        points = ((x, y + 5), (x, y), (x + label.width, y), (x + label.width, y + 5))
        shapes += (*label.at(x, 0), Line(SHEET, SHEET, points, SITE, 1.2))
    for number, lane in enumerate(lanes):
        key, columns = f"column {number}", [grid.columns[index] for index in lane.columns]
        room = lane.width - _GAP
        name = words(key, [_named([own.name for own in columns])], room, NAME_SIZE, bold=True)
        label = column([name, words(f"{key} notes", columns[0].notes, room, _SIZE)], 0)
        shapes += label.at(lane.x + _GAP / 2, y + _GAP)
        height = max(height, label.height)
    return Block(lanes[-1].x + lanes[-1].width, y + _GAP + height, tuple(shapes))


def _extent(lanes: Sequence[_Lane]) -> tuple[float, float]:
    """Return the left edge and the width of a box across the lanes."""
    return lanes[0].x + _GAP, lanes[-1].x + lanes[-1].width - lanes[0].x - 2 * _GAP


@dataclass(frozen=True)
class _Span:
    """The box for one or more adjacent tiles."""

    key: str
    x: float
    width: float
    tile: Tile
    is_faded: bool = False

    @property
    def _colours(self) -> tuple[str, str]:
        return (FADED[self.tile.look], FAINT_FRAME) if self.is_faded else COLOURS[self.tile.look]

    @cached_property
    def contents(self) -> Block:
        """The state, and below it a label for each role and for the cause."""
        tile, ink = self.tile, FADED_TEXT if self.is_faded else "black"
        room, roles = self.width - 2 * _PADDING, tile.roles
        if len(roles) > _MOST_ROLES:
            roles = (*roles[: _MOST_ROLES - 1], f"and {len(roles) - _MOST_ROLES + 1} more")
        labels = [(f"role {n}", r, "white", self._colours[1], ink) for n, r in enumerate(roles)]
        if tile.cause:
            labels.append(("cause", tile.cause, WRONG, WRONG, "white"))
        lines = [part for line in tile.lines for part in _clauses(line, room)]
        blocks = [words(f"{self.key} words", lines, room, _SIZE, color=ink)]
        for name, label, fill, stroke, color in labels:
            text = words(f"{self.key} {name} words", [label], room - 4, _SIZE, color=color)
            box = Box(f"{self.key} {name}", 0, 0, room, text.height + 4, fill, stroke, 1, "rounded")
            blocks.append(Block(room, box.height, (box, *text.at(2, 2))))
        return column([block for block in blocks if block.height], 3)

    def block(self, height: float) -> Block:
        pen = 2.5 if self.tile.look is Look.WRONG else 1.2
        box = Box(self.key, 0, 0, self.width, height, *self._colours, pen, "rounded")
        contents = self.contents.at(_PADDING, (height - self.contents.height) / 2)
        return Block(self.width, height, (box, *contents))


def _clauses(line: str, width: float) -> list[str]:
    """Break a line that is too long after its last comma, rather than before its last word."""
    opening, comma, ending = line.rpartition(", ")
    return [f"{opening},", ending] if comma and wrapped(line, width, _SIZE)[1:] else [line]


def _spans(grid: Grid, lanes: Sequence[_Lane], row: GridRow) -> Iterator[_Span]:
    """Yield the boxes of one row.

    A partition that a cut divides is named in each of its boxes, since the cuts alone would show it
    as two.
    """

    def content(lane: _Lane) -> tuple[Tile, _Lane | None]:
        may_share = grid.partition_word and not grid.columns[lane.columns[0]].stands_aside
        return row.tiles[lane.columns[0]], None if may_share else lane

    partitions = (row.tiles[lane.columns[0]].partition for lane in lanes)
    pieces = Counter(side for side, _ in groupby(filter(None, partitions)))
    for number, ((tile, _), same) in enumerate(groupby(lanes, key=content)):
        lines = tile.lines
        if pieces[tile.partition] > 1:
            members = [own.name for own in grid.columns if own.name in tile.partition]
            lines = (*lines, f"{grid.partition_word or 'partition'} of {_named(members)}")
        shown = Tile(lines, tile.look, tile.roles, cause=tile.cause)
        yield _Span(f"cell {row.caption.steps[-1]} {number}", *_extent([*same]), shown)


def _faded(row: Sequence[_Span], before: Sequence[_Span]) -> list[_Span]:
    """Return the row with those boxes faded that read the same in the row before."""
    old = [(span.x, span.width, span.tile) for span in before if span.tile.look in FADED]
    return [replace(span, is_faded=(span.x, span.width, span.tile) in old) for span in row]


def _network(grid: Grid, lanes: Sequence[_Lane], row: GridRow, height: float) -> Block:
    """Draw the partitions between the boxes of a row, and single failed links below them."""

    def dashed(*points: tuple[float, float]) -> Line:
        return Line(SHEET, SHEET, points, WRONG, 1.6, "dashed")

    shapes, key = list[Shape](), f"cut {row.caption.steps[-1]}"
    for cut in _cuts([row.tiles[lane.columns[0]] for lane in lanes]):
        label = words(f"{key} {cut}", ["no", "link"], _CUT_WIDTH, _SIZE, color=WRONG)
        x, top = lanes[cut].x - _CUT_WIDTH / 2, (height - label.height) / 2
        shapes += label.at(x - _CUT_WIDTH / 2, top)
        shapes += (dashed((x, 0), (x, top)), dashed((x, height), (x, height - top)))
    base = height - _GAP
    for one, other in combinations(lanes, 2):
        if grid.columns[other.columns[0]].name in row.tiles[one.columns[0]].cut_from:
            label = words(f"{key} link {len(shapes)}", ["link failed"], 70, _SIZE, color=WRONG)
            start, end = one.x + one.width / 2, other.x + other.width / 2
            x, y = one.x + one.width - label.width / 2, height + label.height / 2
            shapes += (dashed((start, base), (start, y), (x, y)), *label.at(x, height))
            shapes.append(dashed((end, base), (end, y), (x + label.width, y)))
            height += _LINK_HEIGHT
    return Block(0, height, tuple(shapes))


def _loop(states: Sequence[Box], start: int) -> tuple[Shape, ...]:
    """Draw an arrow around the rows that repeat, or around the last row if nothing more happens."""
    repeated = states[start + 1 :]
    x, top, bottom = states[-1].right, (repeated or states[-1:])[0].y + 8, states[-1].bottom - 8
    texts = ["repeats" if repeated else "lasts", "forever"]
    label = words("loop", texts, _LOOP_WIDTH - 16, _SIZE, bold=True)
    points = ((x, bottom), (x + 13, bottom), (x + 13, top), (x, top))
    arrow = Line(SHEET, SHEET, points, TEXT, 1.8, arrow=True)
    return arrow, *label.at(x + 16, (top + bottom - label.height) / 2)
