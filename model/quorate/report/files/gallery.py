"""Writes the gallery: a folder of pictures with a page that explains them."""

import re
from collections import Counter
from collections.abc import Hashable, Iterator, Sequence
from functools import partial
from pathlib import Path

from quorate.checker.deciding.completion import explained
from quorate.checker.family import Chapter
from quorate.checker.installed import families
from quorate.checker.model import Subject
from quorate.checker.results import Result
from quorate.checker.specs.files import SpecScenario
from quorate.drawing.layout import svg
from quorate.files.outputs import GALLERY, TRACE_LINES
from quorate.files.writing import refuse_unwritable_file, write
from quorate.report.files.labels import Called
from quorate.report.files.pictures import Pictures
from quorate.report.reports import Written
from quorate.report.text.results import Folded
from quorate.text import escaped, number_of

MOST = 120
"""Nobody looks through more pictures of clusters than this."""

REAL = Chapter(
    "What real clusters do",
    "These counterexamples follow the real system's rules, as modelled. Each is caused by the "
    "cluster's design or by a stated assumption.",
)
MUTATED = Chapter(
    "Rules broken on purpose",
    "Real clusters do not behave like this. Each counterexample comes from a mutant: a copy of "
    "the model with one rule deliberately broken. It shows that the property is strong enough to "
    "detect that bug.",
)
SPECS = Chapter(
    "Specs", "Counterexamples for protocols written in Python and for their broken variants."
)
OTHERS = Chapter(
    "Others", "Properties of other kinds of systems, and violations that fit no category above."
)


def best(refuted: Sequence[Result]) -> list[Result]:
    """One refutation for each kind of violation, in the order of the gallery. Prefers a run in
    which the rules are as they are. If there is room, adds the best run in which a rule is broken
    on purpose. Every spec has its own pictures."""
    of_specs = _one_of_each([result for result in refuted if _part(result) is SPECS])
    refuted = [result for result in refuted if _part(result) is not SPECS]
    real = _one_of_each([result for result in refuted if result.query.mutant is None])
    mutated = _one_of_each([result for result in refuted if result.query.mutant is not None])
    chapter_kinds = [kind for chapter in _chapters() for kind in chapter.shows]
    every = {**mutated, **real}
    first = [every[kind] for kind in every if kind in chapter_kinds]
    first += [real[kind] for kind in real if kind not in chapter_kinds]
    second = [mutated[kind] for kind in chapter_kinds if kind in real and kind in mutated]
    others = [every[kind] for kind in every if kind not in chapter_kinds and kind not in real]
    return _in_order([*[*first, *second, *others][:MOST], *of_specs.values()])


def _in_order(results: Sequence[Result]) -> list[Result]:
    return [*chapter for _, part in _parts(results) for _, chapter in _by_chapter(part)]


def _parts(drawn: Sequence[Result]) -> Iterator[tuple[Chapter, list[Result]]]:
    """The runs by the real rules, then those of mutants and of specs, without an empty part."""
    for part in (REAL, MUTATED, SPECS):
        if results := [result for result in drawn if _part(result) is part]:
            yield part, results


def _part(result: Result) -> Chapter:
    if isinstance(result.claim.scenario, SpecScenario):
        return SPECS
    return REAL if result.query.mutant is None else MUTATED


def _one_of_each(results: Sequence[Result]) -> dict[Hashable, Result]:
    """The best refutation for each kind of violation. If several are equally good, takes one from a
    cluster that is shown less often."""
    kinds: dict[Hashable, list[Result]] = {}
    for result in results:
        kinds.setdefault(_kind(result), []).append(result)
    chosen: dict[Hashable, Result] = {}
    shown: Counter[Subject] = Counter()
    for kind, several in kinds.items():
        chosen[kind] = min(several, key=lambda r: (*_rank(r), shown[r.claim.subject]))
        shown[chosen[kind].query.claim.subject] += 1
    return chosen


def _by_chapter(drawn: Sequence[Result]) -> Iterator[tuple[Chapter, list[Result]]]:
    """The chapters and their pictures, without empty chapters."""
    chapter_kinds = {kind for chapter in _chapters() for kind in chapter.shows}
    for chapter in _chapters():
        place = {kind: number for number, kind in enumerate(chapter.shows)}
        results = [result for result in drawn if _kind(result) in place]
        if results:
            yield chapter, sorted(results, key=lambda result: place[_kind(result)])
    others = [result for result in drawn if _kind(result) not in chapter_kinds]
    if others:
        yield OTHERS, others


def _kind(result: Result) -> Hashable:
    """The kind of violation. If the claim does not name one, the claim itself is the kind."""
    claim = result.query.claim
    shown = claim.shown
    return shown if isinstance(shown, Hashable) and shown is not None else claim.name


def _rank(result: Result) -> tuple[bool, int]:
    """Short runs without special assumptions are best."""
    return bool(result.query.claim.assuming), len(result.counterexample or ())


def _chapters() -> list[Chapter]:
    return [chapter for family in reversed([*families().values()]) for chapter in family.chapters]


PAGE, RUNS = "README.md", "runs.txt"
_LINK = re.compile(r"\]\(([a-z0-9-]+)\.svg\)")
_OPENING = f"""# Gallery

Each diagram shows a counterexample to a property. `quorate verify` draws one for each kind of
violation, or all of them with `--all-diagrams`. To get diagrams for your own cluster, run
`quorate check CLUSTER -o FOLDER`. [{RUNS}]({RUNS}) lists the traces, which you can replay with
`quorate show`."""


def write_gallery(
    results: Sequence[Result],
    folder: Path,
    called: Called,
    written: Written,
    *,
    every: bool = False,
) -> None:
    """Writes the best pictures, or `every` one, with the page that shows them and a file with their
    runs. Adds them to `written`. Removes pictures that the previous page showed and this one does
    not. Raises `InputError` if a file cannot be written."""
    refuse_unwritable_gallery(folder)
    page = folder / PAGE
    before = _LINK.findall(page.read_text(encoding="utf-8")) if page.is_file() else []
    unfolded = Folded(results).unfolded
    refuted = [result for result in unfolded if result.counterexample is not None]
    chosen = list(explained(_in_order(refuted) if every else best(refuted)))
    # The files that are kept must not depend on the installed Graphviz.
    pictures = Pictures(folder, called, partial(svg, embedded=True))
    pictures.write(chosen, written)
    kept = {path.stem for path in written.drawn}
    drawn = [result for result in chosen if pictures.name(result) in kept]
    write(page, page_of(drawn, pictures), GALLERY)
    write(folder / RUNS, runs(drawn, pictures), TRACE_LINES)
    for name in set(before) - kept:
        pictures.remove(name)


def refuse_unwritable_gallery(folder: Path) -> None:
    """Raise `InputError` if the gallery's page or its trace lines cannot be written."""
    refuse_unwritable_file(folder / PAGE, GALLERY)
    refuse_unwritable_file(folder / RUNS, TRACE_LINES)


def page_of(drawn: Sequence[Result], pictures: Pictures) -> str:
    """The page: its parts and chapters, with what to see in each picture."""
    lines = [_OPENING]
    introduced: set[Chapter] = set()
    for part, in_part in _parts(drawn):
        lines += ["", f"## {part.title}", "", part.opening]
        for chapter, results in _by_chapter(in_part):
            lines += [] if part is SPECS else ["", f"### {chapter.title}"]
            if chapter not in introduced and part is not SPECS:
                lines += ["", chapter.opening]
                introduced.add(chapter)
            for result in results:
                lines += ["", f"### {_plain(result.claim.subject.name)}"] if part is SPECS else []
                lines += _shown(result, pictures.name(result))
    return "\n".join(lines) + "\n"


def _shown(result: Result, name: str) -> list[str]:
    query, run = result.query, result.run
    assert run is not None
    claim = query.claim
    violation, *why = run.conclusion
    if query.mutant is not None:
        rules = [f"Broken on purpose: {query.mutant.sentence}."]
    else:
        rules = [f"Assuming that {claim.assuming}."] if claim.assuming else []
    steps = number_of(len(run.trace), "step")
    sentences = [
        f"Property: {claim.sentence}.",
        *rules,
        *why,
        f"{escaped(claim.subject.name)}, {steps}.",
    ]
    return [
        "",
        f"#### {_plain(violation)}",
        "",
        f"![{_plain(violation)}]({name}.svg)",
        "",
        _plain(" ".join(sentences)),
    ]


def _plain(text: str) -> str:
    """The text with everything escaped that Markdown would interpret."""
    return re.sub(r"([\\`*_\[\]<>#|])", r"\\\1", escaped(text))


def runs(drawn: Sequence[Result], pictures: Pictures) -> str:
    """A line for each picture: its name and its trace line, if it has one."""
    return "".join(f"{pictures.name(r)} {r.run.line}\n" for r in drawn if r.run and r.run.line)
