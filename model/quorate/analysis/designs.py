"""Compares alternative designs of a cluster."""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

from quorate.analysis.changes.revision import Revision
from quorate.analysis.check import Show, ignore
from quorate.checker.deciding.shared_answers import SharedAnswers
from quorate.checker.faults import Step
from quorate.checker.layout import Layout
from quorate.checker.parallel.run import Limits
from quorate.checker.progress import Progress
from quorate.checker.query import QueryKind
from quorate.errors import InputError
from quorate.files.folder import sharing_files
from quorate.files.outputs import PAGE
from quorate.files.writing import refuse_unwritable_file, write
from quorate.inputs.loading import all_of, read_inputs
from quorate.inputs.paths import AnyPath
from quorate.report.designs import Design, DesignTable
from quorate.report.html.pages import render_page, today
from quorate.version import __version__
from quorate.workers.pool import keeping_workers

MOST_DESIGNS = 6
"""More columns would not fit on a printed page."""


@sharing_files()
def compare_designs(
    *paths: AnyPath,
    output: AnyPath | None = None,
    limits: Limits | None = None,
    progress: Show = ignore,
    plain: bool = False,
) -> DesignTable:
    """Show what each fault does to each of several designs, and write a page to `output`.

    `plain` saves time by omitting the generic properties, which neither the table nor the page
    shows. Raises `InputError` for invalid input.
    """
    if not 2 <= len(paths) <= MOST_DESIGNS:
        raise InputError(
            f"a table has 2 to {MOST_DESIGNS} designs, not {len(paths)}; name that many files"
        )
    limits, revisions, shared = limits or Limits(), [], SharedAnswers()
    if plain:
        limits = replace(limits, borrowing=(QueryKind.COVER,))
    every = all_of(partial(read_inputs, [path]) for path in paths)
    for path, inputs in zip(paths, every, strict=True):
        revisions.append(
            Revision(inputs.loaded[0], limits, Progress(progress), plain=plain, shared=shared)
        )
        if inputs.has_repository or not revisions[-1].layout.nodes:
            raise not_a_design(path)
    with keeping_workers():
        return tabulated(revisions, paths, output)


def not_a_design(path: AnyPath) -> InputError:
    reason = (
        "a table of designs needs one cluster in each argument; to compare specs or "
        "repositories, name two of them and leave out -o"
    )
    return InputError(reason, str(path))


def tabulated(
    revisions: Sequence[Revision], paths: Sequence[AnyPath], output: AnyPath | None
) -> DesignTable:
    """Build the table, and write its page if there is an `output`."""
    if output is not None:
        if Path(output).suffix.lower() not in {".html", ".htm"}:
            raise InputError("the page is HTML; choose a name such as decision.html", str(output))
        refuse_unwritable_file(Path(output), PAGE)
    table = DesignTable([*_columns(_names(paths, revisions), revisions)])
    if output is not None:
        page = render_page("decision.html.j2", table=table, date=today(), version=__version__)
        write(Path(output), page, PAGE)
    return table


def _columns(names: Sequence[str], revisions: Sequence[Revision]) -> Iterator[Design]:
    """Let the designs lose the same sites, whatever their files call them."""
    layouts = [revision.layout for revision in revisions]
    rows = max(([*filter(None, _sites(layout))] for layout in layouts), key=len)
    for name, revision in zip(names, revisions, strict=True):
        pairing = _site_rows(revision.layout, rows)
        site_rows = {site: Step.of("lose-site", [row]) for row, site in pairing.items()}
        sites = {*revision.layout.sites, *(node.site for node in revision.layout.nodes)}
        is_in_one_place = None in site_rows or (site_rows and len(sites) == 1)
        loss = revision.loss_of_only_site() if is_in_one_place else None
        yield replace(revision.design, name=name, site_rows=site_rows, only_site=loss)


def _sites(layout: Layout) -> list[str | None]:
    """Return the sites that have nodes, the main site first, or [None] if none is declared."""
    sizes = Counter(node.site for node in layout.nodes)
    sites = (site for site in layout.sites if sizes[site])
    return [*sorted(sites, key=lambda site: (site in layout.manual_sites, -sizes[site]))] or [None]


def _site_rows(layout: Layout, rows: Sequence[str]) -> dict[str, str | None]:
    """Give each row the site of the same name, and pair the other rows and sites in order."""
    free_rows = (row for row in rows if row not in layout.sites)
    other_sites = (site for site in _sites(layout) if site not in rows)
    namesakes = {row: row for row in rows if row in layout.sites}
    return {**namesakes, **dict(zip(free_rows, other_sites, strict=False))}


def _names(paths: Sequence[AnyPath], revisions: Sequence[Revision]) -> list[str]:
    """Name the designs after their clusters, or after their files if two share a name."""
    files = [Path(path).absolute() for path in paths]
    stems = [file.name if file.is_dir() else file.stem for file in files]
    clusters = [revision.loaded.config.name for revision in revisions]
    for names in (clusters, stems, [file.parent.name for file in files], [*map(str, paths)]):
        if len({*names}) == len(names):
            return names
    return [f"{number}. {stem}" for number, stem in enumerate(stems, 1)]
