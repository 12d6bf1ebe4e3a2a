"""Writes pictures and certificates into a folder, as far as possible."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path

from quorate.checker.failures import what_and_where
from quorate.checker.results import Result
from quorate.errors import InputError
from quorate.files.outputs import CERTIFICATE
from quorate.files.writing import refuse_unwritable_file, refuse_unwritable_folder
from quorate.report.files.labels import Called, always
from quorate.report.files.renderer import Render
from quorate.report.reports import Checked, Written
lazy from quorate.evidence.certificates import contents
lazy from quorate.report.files.certificates import write_certificates
lazy from quorate.report.files.pictures import Pictures

CERTIFICATES = "certificates"
"""The subfolder for certificates."""


@dataclass(frozen=True)
class ArtifactWriter:
    """Writes pictures and certificates into `folder`. Writes nothing if that is None."""

    folder: Path | None
    render: Render

    def ready(self) -> None:
        """Raises `InputError` if the folder cannot be written."""
        if self.folder is not None:
            refuse_unwritable_folder(self.folder)
            refuse_unwritable_certificates(self.folder / CERTIFICATES)

    def write(
        self, results: Sequence[Result], called: Called, *, everything: bool
    ) -> tuple[Sequence[Result], Written]:
        """The results with their pictures, and what was written. `everything` says that all claims
        about each subject were decided."""
        if self.folder is None:
            return results, Written()
        pictures = Pictures(self.folder, called, self.render)
        certificates = self.folder / CERTIFICATES

        def certify(written: Written) -> None:
            written.proofs = write_certificates(
                results, certificates, called, everything=everything
            )

        written = as_far_as_possible(
            partial(pictures.write, results), partial(pictures.illustrate, results), certify
        )
        drawn = set(written.drawn)
        paths = (pictures.path(r) if r.counterexample is not None else None for r in results)
        pairs = zip(results, paths, strict=True)
        return [replace(r, picture=path) if path in drawn else r for r, path in pairs], written

    def draw_fixes(self, checked: Checked) -> None:
        """Draw each failure again with its verified fix, which is found after the verdicts."""
        if self.folder is None or checked.advice is None or checked.written.error:
            return
        pictures = Pictures(self.folder, always(""), self.render)
        steps = [
            partial(pictures.draw, result.picture.stem, run.picture)
            for result in checked.results
            if result.picture and (run := checked.report.run_of(result)) and run.fix
        ]
        again = as_far_as_possible(*steps)
        checked.written.failed += again.failed
        checked.written.error = again.error

    def draw_error(self, error: InputError) -> None:
        """Draws the mistakes in the input that have a diagram."""
        if self.folder is not None:
            pictures = Pictures(self.folder, always(""), self.render)
            diagrams = [mistake.diagram for mistake in (error, *error.others) if mistake.diagram]
            steps = [partial(pictures.draw, *diagram) for diagram in diagrams]
            error.pictures = tuple(as_far_as_possible(*steps).drawn)


def refuse_unwritable_certificates(folder: Path) -> None:
    """Raise `InputError` if the index of the certificates cannot be written."""
    refuse_unwritable_file(folder / contents.NAME, CERTIFICATE)


def as_far_as_possible(*steps: Callable[[Written], None]) -> Written:
    """Runs the steps until the file system refuses to write. If a step raises another error, only
    its own files are missing, and no verdict is lost."""
    written = Written()
    for step in steps:
        try:
            step(written)
        except InputError as error:
            written.error = error
            break
        except Exception as error:
            written.failed.append(f"not all files could be written: {what_and_where(error)}")
    return written
