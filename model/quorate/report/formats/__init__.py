"""The formats of other programs: JUnit XML, SARIF, Markdown, GitHub annotations, JSON Schema."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from quorate.errors import InputError
from quorate.report.files.writing import refuse_unwritable_file, write
from quorate.report.findings import Report
from quorate.text import inert


@dataclass(frozen=True)
class Formats:
    """The file for each format; None if it is not wanted."""

    junit: Path | None = None
    sarif: Path | None = None
    markdown: Path | None = None
    command: str = "check"

    @property
    def wanted(self) -> bool:
        return any((self.junit, self.sarif, self.markdown))

    def ready(self, inputs: Sequence[Path]) -> None:
        """Raises `InputError` if a file cannot be written or is one of the `inputs`, before any
        work is done for it."""
        for path in filter(None, (self.junit, self.sarif, self.markdown)):
            refuse_unwritable_file(path, inputs)

    def write(self, reports: Sequence[Report]) -> list[InputError]:
        """Write the files, and return the errors of those that could not be written."""
        from quorate.report.formats.junit import junit_text  # noqa: PLC0415
        from quorate.report.formats.markdown import markdown_text  # noqa: PLC0415
        from quorate.report.formats.sarif import sarif_text  # noqa: PLC0415

        makers: Sequence[Callable[[Sequence[Report]], str]] = (
            junit_text,
            partial(sarif_text, command=self.command),
            markdown_text,
        )
        errors = []
        for path, make in zip((self.junit, self.sarif, self.markdown), makers, strict=True):
            try:
                if path is not None:
                    write(path, inert(make(reports)))
            except InputError as error:
                errors.append(error)
        return errors
