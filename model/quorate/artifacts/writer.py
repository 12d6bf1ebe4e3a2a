"""Writes pictures and certificates into a folder, as far as possible."""

from collections.abc import Callable, Sequence
from dataclasses import field
from functools import partial
from pathlib import Path

from quorate.artifacts.files import refuse_unwritable
from quorate.artifacts.renderer import Render
from quorate.cluster import CycleError
from quorate.errors import InputError
from quorate.inquiry.finding import Finding
from quorate.telling.attempts import Failed, attempted
from quorate.telling.labels import Called
from quorate.values import dataclass

CERTIFICATES = "certificates"
"""The subfolder for certificates."""


@dataclass
class Written:
    """What was written: the pictures, and the number of certified proofs. Also what could not be
    drawn, and the error of the file system that stopped the writing."""

    drawn: list[Path] = field(default_factory=list)
    proofs: int = 0
    failed: list[Failed] = field(default_factory=list)
    refusal: InputError | None = None

    def add(self, picture: Path | Failed) -> None:
        match picture:
            case Failed():
                self.failed.append(picture)
            case Path():
                self.drawn.append(picture)


@dataclass(frozen=True)
class ArtifactWriter:
    """Writes pictures and certificates into `folder`. Writes nothing if that is None."""

    folder: Path | None
    render: Render

    def ready(self) -> None:
        """Raises `InputError` if the folder cannot be written."""
        if self.folder is not None:
            refuse_unwritable(self.folder)
            refuse_unwritable(self.folder / CERTIFICATES)

    def write(self, found: Sequence[Finding], called: Called, *, everything: bool) -> Written:
        """Writes the files of these findings. `everything` says that all claims about each subject
        were asked."""
        if self.folder is None:
            return Written()
        from quorate.artifacts.certificates import write_certificates  # noqa: PLC0415
        from quorate.artifacts.pictures import Pictures  # noqa: PLC0415

        pictures = Pictures(self.folder, called, self.render)
        certificates = self.folder / CERTIFICATES

        def draw(written: Written) -> None:
            for picture in pictures.write(found):
                written.add(picture)

        def illustrate(written: Written) -> None:
            for picture in pictures.illustrate(found):
                written.add(picture)

        def certify(written: Written) -> None:
            written.proofs = write_certificates(found, certificates, called, everything=everything)

        return as_far_as_possible(draw, illustrate, certify)

    def picture(self, finding: Finding, called: Called, written: Written) -> Path | None:
        """The picture of a finding, if it was written."""
        if self.folder is None:
            return None
        from quorate.artifacts.pictures import Pictures  # noqa: PLC0415

        path = Pictures(self.folder, called, self.render).path(finding)
        return path if path in written.drawn else None

    def circle(self, found: CycleError) -> Written:
        """Draws dependencies that form a circle."""
        if self.folder is None:
            return Written()
        from quorate.artifacts.pictures import Pictures  # noqa: PLC0415

        pictures = Pictures(self.folder, lambda _: found.group.name, self.render)
        return as_far_as_possible(lambda written: written.add(pictures.circle(found)))


def as_far_as_possible(*steps: Callable[[Written], None]) -> Written:
    """Runs the steps until the file system refuses to write. If a step raises another error, only
    its own files are missing, and no verdict is lost."""
    written = Written()
    for step in steps:
        match attempted(partial(_refusal, step, written)):
            case Failed(why):
                written.failed.append(Failed(f"not all files could be written: {why}"))
            case InputError() as refusal:
                written.refusal = refusal
                break
            case None:
                pass
    return written


def _refusal(step: Callable[[Written], None], written: Written) -> InputError | None:
    try:
        step(written)
    except InputError as error:
        return error
    return None
