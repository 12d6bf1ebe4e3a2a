"""Quorum diagrams, which show sites, nodes, links, the witness and each partition's votes.

The nodes of a site stand together as long as they have the same links in every panel. So each
failed link runs between two groups, and nothing has to move when it fails.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from itertools import combinations, pairwise
from math import ceil

from quorate.drawing.looks import COLOURS, Look
from quorate.drawing.panels import STATE_SIZE, Card, card_size
from quorate.drawing.paragraphs import words
from quorate.drawing.shapes import (
    DOWN_TEXT,
    FAINT,
    FAINT_FRAME,
    SHEET,
    WRONG,
    Block,
    Box,
    Line,
    Shape,
    column,
    row,
)
from quorate.text import number_of

_MOST_UNFOLDED, _MOST_DOTS = 6, 9
_PADDING, _LINK, _LANE, _DOT, _CROSS = 8.0, 36.0, 15.0, 10.0, 5.5
_NARROWEST, _VOTES_WIDTH = 220.0, 96.0

_Nodes = tuple[str, ...]
_Point = tuple[float, float]


@dataclass(frozen=True)
class Site:
    """A site and what stands in it. Whatever is outside all sites has one without a name."""

    name: str
    nodes: _Nodes
    has_witness: bool = False


@dataclass(frozen=True)
class Votes:
    """The votes of some nodes, with a `verdict` such as "no quorum". `owner` names the nodes."""

    nodes: frozenset[str]
    present: int
    total: int
    verdict: str = ""
    look: Look = Look.ACTIVE
    owner: str = ""

    @property
    def lines(self) -> list[str]:
        count = f"{self.present} of {number_of(self.total, 'vote')}"
        return [*filter(None, (self.owner, count, self.verdict))]


@dataclass(frozen=True)
class Panel:
    """One state of a cluster. `links` and `witness_paths` are those that work.

    `services` are roles or volumes, whose fate the nodes and votes do not show. `copies` has the
    data in each site with nodes, by the site's name, for a diagram without a witness.
    """

    nodes: Mapping[str, Card]
    links: Collection[frozenset[str]]
    witness: Card | None = None
    witness_paths: Collection[str] = ()
    votes: Sequence[Votes] = ()
    failed_sites: Collection[str] = ()
    services: Sequence[Card] = ()
    copies: Mapping[str, Sequence[Card]] = field(default_factory=dict)

    def reached(self, node: str) -> frozenset[str]:
        return frozenset(n for n in self.nodes if n == node or frozenset((n, node)) in self.links)

    def is_down(self, nodes: _Nodes) -> bool:
        return all(self.nodes[node].look is Look.DOWN for node in nodes)


@dataclass(frozen=True)
class Scene:
    """The panels of a diagram. `listed` names the nodes that share a card."""

    sites: Sequence[Site]
    panels: Sequence[Panel]
    listed: Callable[[Collection[str]], str]
    witness_shape: str = "box"

    def blocks(self) -> list[Block]:
        """Draw each panel."""
        layout = _Layout(self)
        return [layout.block(f"panel {index}", panel) for index, panel in enumerate(self.panels)]

    @cached_property
    def groups(self) -> Mapping[_Nodes, Sequence[_Nodes]]:
        """The groups of nodes from left to right, each divided into the nodes of its cards."""
        folds = len(self.panels[0].nodes) > _MOST_UNFOLDED

        def links(node: str) -> Hashable:
            reached = [panel.reached(node) for panel in self.panels]
            peers = (None if folds and len(nodes) == 1 else nodes for nodes in reached)
            return *peers, *(node in panel.witness_paths for panel in self.panels)

        def fate(node: str) -> Hashable:
            return tuple(replace(p.nodes[node], name="") for p in self.panels) if folds else node

        groups = (group for site in self.sites for group in _alike(site.nodes, links))
        return {group: _alike(group, fate) for group in groups}

    def card(self, panel: Panel, group: _Nodes, nodes: _Nodes) -> Card:
        """Return the card of some nodes that fare alike."""
        card = panel.nodes[nodes[0]]
        if len(group) > 1 and frozenset(group[:2]) not in panel.links:
            card = replace(card, state=(*card.state, "isolated"))
        if len(nodes) == 1:
            return card
        count = f"{len(nodes)} nodes, each:"
        return replace(card, name=self.listed(nodes), state=(count, *card.state))

    def description(self, panel: Panel) -> str:
        """Put a panel into words for screen readers."""
        sentences = []
        for site in self.sites:
            groups = [group for group in self.groups if group[0] in site.nodes]
            cards = [self.card(panel, g, nodes) for g in groups for nodes in self.groups[g]]
            if panel.witness and site.has_witness:
                cards.append(panel.witness)
            cards += panel.copies.get(site.name, ())
            place = f"In {site.name}: " if site.name else ""
            sentences.append(place + "; ".join(map(_in_words, cards)))
        for group, other in combinations(self.groups, 2):
            if other[0] not in panel.reached(group[0]):
                sentences.append(f"No link from {self.listed(group)} to {self.listed(other)}")
        if panel.witness and (cut_off := panel.nodes.keys() - panel.witness_paths):
            sentences.append(f"{self.listed(cut_off)} cannot reach the witness")
        sentences += (", ".join(votes.lines) for votes in panel.votes)
        return ". ".join((*sentences, *map(_in_words, panel.services))) + "."


def _in_words(card: Card) -> str:
    return ", ".join((card.name, *card.state))


def _alike(nodes: Iterable[str], key: Callable[[str], Hashable]) -> list[_Nodes]:
    classes = defaultdict[Hashable, list[str]](list)
    for node in nodes:
        classes[key(node)].append(node)
    return [*map(tuple, classes.values())]


class _Layout:
    """The positions that all panels share."""

    def __init__(self, scene: Scene) -> None:
        self.scene = scene
        self.cards, self.groups = dict[_Nodes, Box](), dict[_Nodes, Box]()
        self.frames = dict[Site, Box]()
        self.witness = Box("", 0, 0, 0, 0)
        if witnesses := [panel.witness for panel in scene.panels if panel.witness]:
            width, height = card_size(witnesses)
            lid = 2 * _PADDING if scene.witness_shape == "cylinder" else 0
            self.witness = Box("", 0, 0, width, height + lid)
        pairs = dict.fromkeys(pair for panel in scene.panels for pair in self._linked(panel))
        self.lanes = [pair for pair in pairs if pair not in pairwise(scene.groups)]
        self.top = _LANE * len(self.lanes) + (_CROSS if self.lanes else 0)
        self.copies = [*cards for panel in scene.panels for cards in panel.copies.values()]
        self._place_nodes()
        self.cylinders = {site.name: self._place_copies(site) for site in [*self.frames]}
        self.width = max(frame.right for frame in self.frames.values())
        for site in scene.sites:
            if site.has_witness:
                self._place_witness(site)

    def _place_nodes(self) -> None:
        scene, groups = self.scene, self.scene.groups
        cards = [scene.card(p, g, n) for p in scene.panels for g in groups for n in groups[g]]
        width, height = card_size(cards)
        if any(site.has_witness and site.nodes for site in scene.sites):
            width = max(width, self.witness.width)
        if self.copies:
            width = max(width, card_size(self.copies)[0])
        most = max(map(len, groups.values()))
        rows = ceil(most / 3) if len(groups) == 1 else ceil(most / ceil(most / 4))
        sites = [site for site in scene.sites if site.nodes]
        x, y = 0.0, self.top + max(self._label_height(site, width) for site in sites)
        step_x, step_y = width + _PADDING, height + _PADDING
        for site in sites:
            inside = [group for group in groups if group[0] in site.nodes]
            margin = _PADDING if site.name and len(inside) > 1 else 0
            left, x = x, x + margin
            for group in inside:
                across = ceil(len(groups[group]) / rows)
                spare = (rows - ceil(len(groups[group]) / across)) / 2
                for index, nodes in enumerate(groups[group]):
                    dx, dy = index % across * step_x, (index // across + spare) * step_y
                    self.cards[nodes] = Box("", x + dx + _PADDING, y + dy + _PADDING, width, height)
                box = Box("", x, y, across * step_x + _PADDING, rows * step_y + _PADDING)
                self.groups[group], x = box, box.right + _LINK
            x += margin
            self.frames[site] = Box(
                "", left, self.top, x - _LINK - left, box.bottom + margin - self.top
            )

    def _place_copies(self, site: Site) -> list[Box]:
        """Stack the site's copies below its nodes, and extend its frame around them."""
        boxes: list[Box] = []
        for _ in self.scene.panels[0].copies.get(site.name, ()):
            frame, (width, height) = self.frames[site], card_size(self.copies)
            # Without a site, the copies stand outside the frame that is drawn around the nodes.
            y = frame.bottom + (0 if site.name or boxes else _PADDING)
            box = Box("", frame.middle[0] - width / 2, y, width, height + 2 * _PADDING)
            self.frames[site] = replace(frame, height=box.bottom + _PADDING - frame.y)
            boxes.append(box)
        return boxes

    def _place_witness(self, site: Site) -> None:
        """Put the witness below the nodes of its site, or else in a frame below all sites."""
        width, height = self.witness.width, self.witness.height
        y = max(frame.bottom for frame in self.frames.values()) + _LINK * 0.8
        middle = self.frames[site].middle[0] if site.nodes else self.width / 2
        self.witness = box = replace(self.witness, x=middle - width / 2, y=y)
        if site.nodes:
            self.frames[site] = replace(self.frames[site], height=box.bottom + _PADDING - self.top)
        else:
            height += 2 * _PADDING + self._label_height(site, width)
            self.frames[site] = Box(
                "", box.x - _PADDING, y - _PADDING, width + 2 * _PADDING, height
            )

    def _label_height(self, site: Site, width: float) -> float:
        heights = (_label("", site, panel, width).height for panel in self.scene.panels)
        return max(heights) + 4 if site.name else 0

    def block(self, key: str, panel: Panel) -> Block:
        shapes = [*self._frames(key, panel), *self._links(panel)]
        for group, cards in self.scene.groups.items():
            for nodes in cards:
                box, card = self.cards[nodes], self.scene.card(panel, group, nodes)
                name = f"{key} node {[*panel.nodes].index(nodes[0])}"
                shapes += card.block(name, box.width, box.height).at(box.x, box.y)
        for site, copies in panel.copies.items():
            for box, card in zip(self.cylinders[site], copies, strict=True):
                name = f"{key} copy {len(shapes)}"
                shapes += card.block(name, box.width, box.height, "cylinder").at(box.x, box.y)
        if panel.witness:
            box, shape = self.witness, self.scene.witness_shape
            witness = panel.witness.block(f"{key} witness", box.width, box.height, shape)
            shapes += (*witness.at(box.x, box.y), *self._paths(panel, panel.witness))
        height = max(frame.bottom for frame in self.frames.values())
        width = max(self.width, _NARROWEST)
        indent = (width - self.width) / 2
        blocks = [Block(width, height, Block(0, 0, (*shapes,)).at(indent, 0))]
        blocks += self._votes(key, panel.votes, width, indent)
        for index, card in enumerate(panel.services):
            height = card.text("", width).height + 2 * _PADDING
            blocks.append(card.block(f"{key} service {index}", width, height))
        return column(blocks, _PADDING + 2)

    def _frames(self, key: str, panel: Panel) -> Iterator[Shape]:
        for index, (site, box) in enumerate(self.frames.items()):
            frame = replace(box, key=f"{key} site {index}", stroke=FAINT_FRAME, style="rounded")
            if site.name in panel.failed_sites:
                frame = replace(frame, fill=FAINT, stroke=WRONG, pen=1.8, style="rounded,dashed")
            if site.name:
                label = _label(f"{frame.key} name", site, panel, box.width - 2 * _PADDING)
                y = box.y if site.nodes else self.witness.bottom
                yield from (frame, *label.at(box.x + _PADDING, y + 4))
        sites = {site.nodes for site in self.frames if site.name}
        for index, (group, box) in enumerate(self.groups.items()):
            if group not in sites:
                yield replace(box, key=f"{key} group {index}", stroke=FAINT_FRAME, style="rounded")

    def _linked(self, panel: Panel) -> Iterator[tuple[_Nodes, _Nodes]]:
        """Yield the links to draw. Except among three sites, omit what shorter links imply."""
        groups = [*self.scene.groups]
        is_triangle = len(groups) == 3 == sum(bool(site.nodes) for site in self.scene.sites)
        joined = {group: {group} for group in groups}
        for distance in range(1, len(groups)):
            for group, other in zip(groups, groups[distance:], strict=False):
                works = other[0] in panel.reached(group[0])
                are_up = not (panel.is_down(group) or panel.is_down(other))
                is_news = are_up and works != (other in joined[group])
                if distance == 1 or is_triangle or is_news:
                    yield group, other
                if works and are_up:
                    both = joined[group] | joined[other]
                    joined |= dict.fromkeys(both, both)

    def _links(self, panel: Panel) -> Iterator[Shape]:
        for group, other in (*pairwise(self.groups), *self.lanes):
            left, right = self.groups[group], self.groups[other]
            start, end, y = left.right, right.x, left.middle[1]
            points = [(start, y), (end, y)]
            if (group, other) in self.lanes:
                lane = self.lanes.index((group, other)) + 1
                inset = _LINK * lane / len(self.lanes)
                start, end, y = start - inset, end + inset, self.top - lane * _LANE
                points = [(start, self.top), (start, y), (end, y), (end, self.top)]
            cross = None if other[0] in panel.reached(group[0]) else ((start + end) / 2, y)
            yield from _link(points, cross, 2.4, is_idle=any(map(panel.is_down, (group, other))))

    def _paths(self, panel: Panel, card: Card) -> Iterator[Shape]:
        witness = self.witness
        for group, box in self.groups.items():
            is_local = any(s.name and s.has_witness and s.nodes == group for s in self.frames)
            if is_local and group[0] in panel.witness_paths:
                continue  # The frame of their site joins them.
            left, right = max(box.x, witness.x), min(box.right, witness.right)
            x = (left + right) / 2 if right - left > 3 * _PADDING else box.middle[0]
            points = [(x, box.bottom), (x, witness.y)]
            if not witness.x < x < witness.right:
                # Paths from further away arrive lower, so that no two of them meet.
                y = witness.y + witness.height * (
                    0.3 + 0.6 * abs(x - witness.middle[0]) / self.width
                )
                points[1:] = (x, y), (witness.x if x <= witness.x else witness.right, y)
            cross = (
                None if group[0] in panel.witness_paths else (x, (box.bottom + points[1][1]) / 2)
            )
            yield from _link(
                points, cross, 1.2, is_idle=card.look is Look.DOWN or panel.is_down(group)
            )

    def _votes(self, key: str, counts: Sequence[Votes], width: float, indent: float) -> list[Block]:
        """Put each count below its nodes, or list the counts in rows if they would collide."""
        spans = []
        for index, votes in enumerate(counts):
            boxes = [box for group, box in self.groups.items() if votes.nodes.intersection(group)]
            spans.append((boxes[0].x, boxes[-1].right, f"{key} votes {index}", votes))
        spans.sort()
        if spans and all(span[1] < following[0] for span, following in pairwise(spans)):
            placed = [
                (left, _tally(name, votes, right - left)) for left, right, name, votes in spans
            ]
            shapes = (shape for left, block in placed for shape in block.at(left + indent, 0))
            return [Block(width, max(block.height for _, block in placed), (*shapes,))]
        across = min(len(spans), int(width // _VOTES_WIDTH)) or 1
        blocks = [_tally(name, votes, width / across) for _, _, name, votes in spans]
        return [row(blocks[first : first + across], 0) for first in range(0, len(blocks), across)]


def _label(key: str, site: Site, panel: Panel, width: float) -> Block:
    if site.name in panel.failed_sites:
        return words(key, [f"{site.name} failed"], width, STATE_SIZE, bold=True, color=WRONG)
    return words(key, [site.name], width, STATE_SIZE, color=DOWN_TEXT)


def _link(
    points: Sequence[_Point], cross: _Point | None, pen: float, *, is_idle: bool
) -> Iterator[Line]:
    """Draw a link, which has failed if it has a `cross`, and is idle if one end is down."""
    if cross:
        x, y = cross
        yield Line(SHEET, SHEET, (*points,), WRONG, 1.4, "dotted")
        for rise in (_CROSS, -_CROSS):
            yield Line(SHEET, SHEET, ((x - _CROSS, y - rise), (x + _CROSS, y + rise)), WRONG, 2.4)
    elif is_idle:
        yield Line(SHEET, SHEET, (*points,), FAINT_FRAME, style="dashed")
    else:
        yield Line(SHEET, SHEET, (*points,), COLOURS[Look.ACTIVE][1], pen)


def _tally(key: str, votes: Votes, width: float) -> Block:
    """Draw a dot for each vote, or a bar if there are too many to count at a glance."""
    ink, marks = COLOURS[votes.look][1], []
    if votes.total <= _MOST_DOTS:
        step = min(_DOT + 3, width / (votes.total + 1))
        for index in range(votes.total):
            x = width / 2 + (index - votes.total / 2) * step + 1.5
            fill = ink if index < votes.present else "white"
            marks.append(
                Box(f"{key} dot {index}", x, 0, step - 3, step - 3, fill, ink, shape="circle")
            )
    else:
        bar = Box(f"{key} total", width / 2 - _LINK, 0, 2 * _LINK, _DOT, stroke=ink)
        share = bar.width * votes.present / votes.total
        marks = [bar, replace(bar, key=f"{key} present", width=share, fill=ink)]
    text = words(key, votes.lines, width, STATE_SIZE, color=ink)
    return column([Block(width, _DOT, (*marks,)), text], 4)
