"""Draws findings into files."""

from collections.abc import Callable, Iterator, Sequence
from functools import partial
from pathlib import Path

from quorate.artifacts.renderer import Render
from quorate.artifacts.seals import remove_sealed, write_sealed
from quorate.cluster import CycleError
from quorate.explaining.because import account_of
from quorate.inquiry.finding import Asked, Finding
from quorate.inquiry.naming import slug
from quorate.telling.attempts import Failed, attempted
from quorate.telling.folding import Folded
from quorate.telling.labels import Called
from quorate.values import dataclass


@dataclass(frozen=True)
class Pictures:
    """Pictures in `folder`, drawn by `render`. `called` has the names of the subjects in file
    names."""

    folder: Path
    called: Called
    render: Render

    def name(self, finding: Finding) -> str:
        """The file name of the picture of a finding, without a suffix."""
        question = finding.question
        broken = (slug(question.deviation.name.replace("_", "-")),) if question.deviation else ()
        return "--".join((question.claim.file_name, self.called(question.claim.subject), *broken))

    def path(self, finding: Finding) -> Path:
        """Where the picture of a finding is, if it was drawn."""
        return self.folder / f"{self.name(finding)}.svg"

    def write(self, findings: Sequence[Finding]) -> Iterator[Path | Failed]:
        """Writes a `.dot` and a `.svg` file for each counterexample, and yields the path of the
        latter, or why it is missing. If many findings differ only in names, only one is drawn. If a
        claim has no picture now, an old one is removed, because it would contradict the answer.
        Raises `InputError` if a file cannot be written, or one of the user is in the way."""
        drawn = {id(finding) for finding in Folded(findings).unfolded}
        for finding in findings:
            if finding.counterexample is not None and id(finding) in drawn:
                yield self._draw(self.name(finding), partial(_picture, finding))
            elif finding.question.asked is not Asked.PREMISE:
                self._forget(finding)

    def illustrate(self, findings: Sequence[Finding]) -> Iterator[Path | Failed]:
        """Draws the additional pictures that some claims have for their counterexamples."""
        for finding in Folded(findings).unfolded:
            yield from self._illustrated(finding)

    def circle(self, found: CycleError) -> Path | Failed:
        """Draws the dependencies of a group that form a circle, and returns the path of the
        picture."""
        from quorate.windows.groups.picture.dependency_graph import (  # noqa: PLC0415
            dependency_graph,
        )

        name = f"acyclic--{slug(found.group.name)}"
        return self._draw(name, lambda: dependency_graph(found.group, circle=found.cycle))

    def _illustrated(self, finding: Finding) -> Iterator[Path | Failed]:
        illustration, run = finding.question.claim.illustration, finding.counterexample
        if illustration is not None and run is not None:
            name = f"{self.name(finding)}--{illustration.suffix}"
            yield self._draw(name, lambda: illustration.draw(finding.question.model(), run))

    def _draw(self, name: str, picture: Callable[[], str]) -> Path | Failed:
        """If drawing fails, an old picture is removed."""
        path = self.folder / f"{name}.svg"
        source = attempted(picture)
        if isinstance(source, Failed):
            remove_sealed(path)
            return Failed(f"{path.name} is not drawn: {source.why}")
        write_sealed(path.with_suffix(".dot"), source)
        drawn = attempted(lambda: self.render(source))
        if isinstance(drawn, Failed):
            remove_sealed(path)
            return Failed(f"{path.name} is not drawn: {drawn.why}")
        write_sealed(path, drawn)
        return path

    def _forget(self, finding: Finding) -> None:
        claim, name = finding.question.claim, self.name(finding)
        names = [name] + ([f"{name}--{claim.illustration.suffix}"] if claim.illustration else [])
        # Also the picture of circular dependencies that have been fixed.
        names.append(f"acyclic--{slug(claim.about)}" if claim.name == "acyclic" else name)
        for one in names:
            for suffix in (".dot", ".svg"):
                remove_sealed(self.folder / f"{one}{suffix}")


def _picture(finding: Finding) -> str:
    account = account_of(finding)
    if account is None:
        raise ValueError("there is no run to draw")
    return account.picture()
