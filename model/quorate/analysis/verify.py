"""Checks the properties in claim files, with their mutants and covers."""

from collections.abc import Callable, Container, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from quorate.analysis.check import Show, file_labels, ignore
from quorate.checker.claim import Claim
from quorate.checker.claim_files import CLAIM_FILES
from quorate.checker.deciding.solve import solve
from quorate.checker.parallel.run import Limits
from quorate.checker.progress import Progress
from quorate.checker.selection import Selection
from quorate.checker.specs.files import Settings, Sizes
from quorate.checker.specs.guards import unneeded_guards
from quorate.errors import InputError
from quorate.files.folder import require_input
from quorate.files.outputs import TABLE
from quorate.files.writing import refuse_unwritable_file, write
from quorate.inputs.paths import AnyPath, optional_path
from quorate.report.files.certificates import write_certificates
from quorate.report.files.gallery import refuse_unwritable_gallery, write_gallery
from quorate.report.files.output import as_far_as_possible, refuse_unwritable_certificates
from quorate.report.reports import VerifyReport, Written, placed
from quorate.report.text.results import row
from quorate.report.text.table import plain_table


@dataclass(frozen=True)
class _Part(Selection):
    """The claims at these positions. A claim itself cannot be sent to another process."""

    positions: tuple[int, ...] = ()

    def claims(self) -> Sequence[Claim]:
        every = super().claims()
        return [every[position] for position in self.positions]


def verify(
    path: AnyPath = "proofs",
    *,
    gallery: AnyPath | None = None,
    all_pictures: bool = False,
    certificates: AnyPath | None = None,
    table: AnyPath | None = None,
    hints: AnyPath | None = None,
    limits: Limits | None = None,
    progress: Show = ignore,
    sizes: Mapping[str, Sizes] | None = None,
    constants: Mapping[str, Any] | None = None,
    select: Callable[[Mapping[Claim, Path]], Container[Claim]] | None = None,
) -> VerifyReport:
    """Execute a claim file, or a folder of claim files, and check the properties they define.

    The `gallery` folder receives the best diagram for each kind of violation, or every diagram with
    `all_pictures`. The `certificates` folder receives the proof certificates, and the `table` file
    has one line per query. `sizes` and `constants` override the values in specs. The `hints` folder
    keeps invariants and traces, which a later call checks instead of searching again. The function
    `select` receives every claim with its file, and returns the claims to check.

    Raises `InputError` for invalid input.
    """
    source = require_input(Path(path))
    pictures, proofs, rows = map(optional_path, (gallery, certificates, table))
    if pictures is not None:
        refuse_unwritable_gallery(pictures)
    if proofs is not None:
        refuse_unwritable_certificates(proofs)
    if rows is not None:
        refuse_unwritable_file(rows, TABLE)
    loaded = CLAIM_FILES.read(source, None, Settings(sizes or {}, constants or {}))
    files = loaded.config.files
    chosen = select(files) if select else files
    positions = tuple(position for position, claim in enumerate(files) if claim in chosen)
    if not positions:
        raise InputError("no property is selected; return at least one from select", str(source))
    selection = _Part(CLAIM_FILES, loaded.config, mutants=True, positions=positions)
    limits = limits or Limits()
    limits = replace(
        limits,
        hints=optional_path(hints) or limits.hints,
        render=limits.render or pictures is not None,
    )
    results = solve(selection, limits, Progress(progress), certify=proofs is not None)
    [called] = file_labels([loaded])

    def draw(written: Written) -> None:
        if pictures is not None:
            with Progress(progress).doing("drawing the counterexamples"):
                write_gallery(results, pictures, called, written, every=all_pictures)

    def certify(written: Written) -> None:
        if proofs is not None:
            with Progress(progress).doing("writing the certificates"):
                written.proofs = write_certificates(
                    results, proofs, called, everything=source.is_dir() and not select
                )

    def tabulate(_: Written) -> None:
        if rows is not None:
            write(rows, plain_table([*map(row, results)]), TABLE)

    written = as_far_as_possible(draw, certify, tabulate)
    is_whole_file = source.is_file() and not select
    notes = unneeded_guards(selection, results, limits, Progress(progress)) if is_whole_file else []
    return VerifyReport(placed(loaded, results), written, replace(loaded, notes=tuple(notes)))
