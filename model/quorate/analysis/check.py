"""Checks the claims about configurations, compares two of them, and looks for repairs."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from os import PathLike
from pathlib import Path
from typing import Any, TypeAlias

from quorate.checker.advice import Advice, find_advice
from quorate.checker.claim_files import CLAIM_FILES
from quorate.checker.comparison import Comparison, Differences, by_title, changed_lines
from quorate.checker.family import Family, Loaded, head_of
from quorate.checker.installed import families
from quorate.checker.model import Subject
from quorate.checker.parallel.run import Limits
from quorate.checker.results import Result
from quorate.checker.selection import Progress, Selection, VariantSelection, solve, solve_together
from quorate.checker.specs.files import Settings, Sizes
from quorate.checker.specs.guards import unneeded_guards
from quorate.errors import InputError, Place
from quorate.report.files.labels import Called, always, labels
from quorate.report.files.output import ArtifactWriter
from quorate.report.files.renderer import renderer
from quorate.report.reports import Checked, CheckReport
from quorate.report.text.availability import Availability, Estimator

AnyPath: TypeAlias = str | PathLike[str]

Show: TypeAlias = Callable[[str], object]
"""Gets a line about the progress, about once a second, and an empty one at the end."""


def ignore(_: str) -> None:
    """Shows no progress."""


def optional_path(path: AnyPath | None) -> Path | None:
    return None if path is None else Path(path)


def load(
    path: AnyPath, supplement: AnyPath | None = None, settings: Settings | None = None
) -> Loaded[Any]:
    """The configuration in a file or folder, read by the family that recognises it. A file that
    ends in `.py` is a claim file, and is run. Raises `InputError`."""
    file, head = Path(path), head_of(Path(path))
    if CLAIM_FILES.recognises(file, head):
        return CLAIM_FILES.read(file, optional_path(supplement), settings)
    if settings:
        raise InputError("only a spec has sizes and constants; leave them out", Place.of(file))
    names = (name for name, own in families().recognisers() if own.recognises(file, head))
    return families()[next(names, families().default_name)].read(file, optional_path(supplement))


def load_all(
    paths: Sequence[AnyPath], supplement: AnyPath | None = None, settings: Settings | None = None
) -> list[Loaded[Any]]:
    """Files that describe one cluster together give one configuration. Raises a single `InputError`
    with everything that is wrong in any of the files."""
    if not paths:
        raise InputError("there is nothing to check; name a file")
    files, beside = [*map(Path, paths)], optional_path(supplement)
    readers = {n: partial(load, path, supplement, settings) for n, path in enumerate(paths)}
    if not settings:
        for family, group in _described_together(files):
            readers = {n: reader for n, reader in readers.items() if files[n] not in group}
            readers[min(map(files.index, group))] = partial(family.read_together, group, beside)
    if supplement is not None and len(readers) > 1:
        raise InputError(
            "a supplement belongs to a single export; check the others without it", str(supplement)
        )
    return _read_all(readers[n] for n in sorted(readers))


def _described_together(files: Sequence[Path]) -> Iterator[tuple[Family[Any], Sequence[Path]]]:
    """Each set of several files that describe one cluster."""
    recognisers = families().recognisers()
    while len(files) > 1 and (found := next(recognisers, None)):
        name, recogniser = found
        for group in [*recogniser.together(files)]:
            files = [file for file in files if file not in group]
            yield families()[name], group


def _read_all(readers: Iterable[Callable[[], Loaded[Any]]]) -> list[Loaded[Any]]:
    loaded, errors = [], list[InputError]()
    for reader in readers:
        try:
            loaded.append(reader())
        except InputError as error:
            errors.append(error)
    if errors:
        raise errors[0].and_others([*errors[0].others, *errors[1:]])
    return loaded


def check(
    *paths: AnyPath,
    claims: Sequence[str] = (),
    supplement: AnyPath | None = None,
    output: AnyPath | None = None,
    limits: Limits | None = None,
    progress: Show = ignore,
    sizes: Mapping[str, Sizes] | None = None,
    constants: Mapping[str, Any] | None = None,
    mutants: bool = False,
) -> CheckReport:
    """Decides the claims about the cluster or specs in each file: all, or these `claims`.

    `supplement` is a file with what an export does not contain. Pictures and certificates are
    written into the folder `output`. `sizes` and `constants` replace those of specs. With
    `mutants`, notes name their guards that no property needs. Raises `InputError` if the input
    cannot be used.
    """
    settings = Settings(sizes or {}, constants or {})
    each = check_each(
        paths, claims, supplement, output, limits, progress, settings=settings, mutants=mutants
    )
    return CheckReport([*each])


def check_each(  # noqa: PLR0917 - those of `check`
    paths: Sequence[AnyPath],
    claims: Sequence[str],
    supplement: AnyPath | None,
    output: AnyPath | None,
    limits: Limits | None,
    progress: Show,
    *,
    explain: bool = False,
    plain: bool = False,
    settings: Settings | None = None,
    mutants: bool = False,
) -> Iterator[Checked]:
    """As `check`, with each cluster as soon as it is done. `explain` is faster for callers that
    read every counterexample. `plain` leaves out generic claims."""
    with renderer(wanted=output is not None) as render:
        writer = ArtifactWriter(optional_path(output), render)
        writer.ready()
        try:
            every = load_all(paths, supplement, settings)
        except InputError as error:
            writer.draw_error(error)
            raise
        names = (claims,) if isinstance(claims, str) else tuple(claims)
        selections = [
            Selection(loaded.family, loaded.config, names, plain=plain) for loaded in every
        ]
        for selection in selections:
            # A wrong name is reported before any work is done.
            selection.queries()
        for loaded, selection, called in zip(every, selections, file_labels(every), strict=True):
            checked = check_loaded(
                loaded, selection, limits, Progress(progress), writer, called, explain=explain
            )
            if mutants:
                notes = unneeded_guards(selection, checked.results, limits, Progress(progress))
                noted = replace(checked.loaded, notes=(*checked.loaded.notes, *notes))
                checked = replace(checked, loaded=noted)
            yield checked


def check_loaded(  # noqa: PLR0917 - what, how far, where to
    loaded: Loaded[Any],
    selection: Selection,
    limits: Limits | None,
    progress: Progress,
    writer: ArtifactWriter,
    called: Called,
    *,
    explain: bool = False,
) -> Checked:
    """Decides the selected claims, also under other versions, and writes their files."""
    family, config, limits = loaded.family, loaded.config, limits or Limits()
    writes, complete = writer.folder is not None, not selection.names
    variants = [*family.variants(config)]
    others = [
        VariantSelection(family, config, selection.names, index=index, plain=selection.plain)
        for index in range(len(variants))
    ]
    if writes or explain:
        # Certificates and runs under other rules would not be about this cluster.
        results = solve(selection, limits, progress, certify=writes, explain=True)
        elsewhere = solve_together(others, limits, progress) if others else []
    else:
        results, *elsewhere = solve_together([selection, *others], limits, progress)
    differences = [
        Differences.of(variant, results, there)
        for variant, there in zip(variants, elsewhere, strict=True)
        if there
    ]
    drawn, written = writer.write(placed(loaded, results), called, everything=complete)
    return Checked(selection.noted(loaded, results), drawn, differences, complete, written)


def placed(loaded: Loaded[Any], results: Sequence[Result]) -> list[Result]:
    """The results with the places of their claims."""
    places = loaded.family.places(loaded.config, [result.claim for result in results])
    return [
        replace(result, place=(place or Place(loaded.source)).relative())
        for result, place in zip(results, places, strict=True)
    ]


def file_labels(every: Sequence[Loaded[Any]]) -> list[Called]:
    """For each configuration, its name in file names. Only a claim file has several subjects."""

    def subjects(loaded: Loaded[Any]) -> Sequence[Subject]:
        if loaded.family is CLAIM_FILES:
            return [claim.subject for claim in CLAIM_FILES.claims(loaded.config)]
        return [loaded.config]

    names = labels(subject for loaded in every for subject in subjects(loaded))
    return [
        names.__getitem__ if loaded.family is CLAIM_FILES else always(names[loaded.config])
        for loaded in every
    ]


def compare(before: AnyPath, after: AnyPath, *, limits: Limits | None = None) -> Comparison:
    """Decides every claim about two clusters. Raises `InputError` if the input cannot be used."""
    both = _read_all(partial(load, path) for path in (before, after))
    results = [solve(Selection(side.family, side.config), limits or Limits()) for side in both]
    results = [[result for result in own if not result.claim.is_warning] for own in results]
    old, new = both
    return Comparison(
        by_title(results[0], beside=results[1]),
        by_title(results[1], beside=results[0]),
        changed_lines(old.family.dump(old.config), new.family.dump(new.config)),
        (old.config.name, new.config.name),
        (old.family.describe(old.config), new.family.describe(new.config)),
    )


def advise(
    path: AnyPath, *others: AnyPath, supplement: AnyPath | None = None, limits: Limits | None = None
) -> Advice:
    """Finds the changes after which every claim holds that fails now. `others` are more files of
    the same cluster. Raises `InputError` if the input cannot be used."""
    loaded, *more = load_all([path, *others], supplement)
    if more:
        raise InputError("this describes another cluster; ask about one at a time", more[0].source)
    return find_advice(loaded, limits or Limits())


def availability(path: AnyPath, *, supplement: AnyPath | None = None) -> Availability:
    """Estimates how much of the time the cluster runs. Raises `InputError` if the input cannot be
    used."""
    loaded = load(path, supplement)
    if not isinstance(loaded.family, Estimator):
        reason = f"there are no figures for {loaded.family.name}; use quorate check"
        raise InputError(reason, loaded.source)
    return loaded.family.availability(loaded)
