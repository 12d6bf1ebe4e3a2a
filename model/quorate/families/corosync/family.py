"""corosync clusters as a family. Every command loads this module, so it imports the others late."""

# ruff: noqa: PLC0415

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from importlib import resources
from pathlib import Path
from typing import TYPE_CHECKING, Any

from quorate.checker.claim import Acceptance, Claim
from quorate.checker.family import Chapter, ConfigFile, Edit, Example, Family, Loaded, head_of
from quorate.checker.files import shown
from quorate.checker.model import Scenario
from quorate.errors import InputError, Place
from quorate.families.corosync.recognition import (
    is_conf,
    is_status,
    shows_votes,
    texts_in,
    with_rest,
)
from quorate.report.text.what_if import WhatIf

if TYPE_CHECKING:
    from quorate.checker.trace_lines import Replayed
    from quorate.families.corosync.cluster import Cluster
    from quorate.report.text.reproduction import Reproduction


_PICTURES = ("no quorum", "two_node", "last_man_standing", "auto_tie_breaker", "lms", "operator")


class Corosync(Family["Cluster"]):
    name = "corosync"
    chapters = (
        Chapter(
            "corosync",
            "Each node counts votes for itself, and some options let two rings be quorate at once.",
            tuple(f"corosync: {kind}" for kind in _PICTURES),
        ),
    )

    def recognises(self, path: Path, head: bytes) -> bool:
        head = with_rest(path, head)
        if is_conf(path, head) or is_status(head) or (path / "corosync.conf").is_file():
            return True
        texts = texts_in(path)
        return bool(texts) and all(map(shows_votes, texts))

    def together(self, paths: Sequence[Path]) -> Iterable[Sequence[Path]]:
        if not any(is_status(with_rest(path, head_of(path))) for path in paths):
            return ()
        from quorate.families.corosync.reading import groups_in

        return [group for group in groups_in(paths) if group[1:]]

    def find(self, folder: Path, files: Sequence[Path]) -> Iterator[ConfigFile]:
        own = [path for path in files if self.recognises(path, head_of(path))]
        groups = [*self.together(own)]
        groups += ([path] for path in own if not any(path in group for group in groups))
        for first, *others in groups:
            supplement = first.with_name(f"{first.stem}.with.toml")
            yield ConfigFile(first, supplement if supplement in files else None, tuple(others))

    def read(self, path: Path, supplement: Path | None) -> Loaded["Cluster"]:
        from quorate.families.corosync.reading import files_in

        return self.read_together(files_in(path) if path.is_dir() else [path], supplement)

    def read_together(self, paths: Sequence[Path], supplement: Path | None) -> Loaded["Cluster"]:
        from quorate.families.corosync.reading import read_cluster
        from quorate.families.corosync.supplement import Table

        cluster, notes = read_cluster(paths, Table.read(supplement) if supplement else None)
        first, *others = map(shown, paths)
        beside = shown(supplement) if supplement else None
        return Loaded(self, cluster, first, tuple(notes), beside, tuple(others))

    def claims(self, config: "Cluster") -> Iterable[Claim]:
        from quorate.families.corosync.claims import quorum_claims

        return quorum_claims(config)

    def claims_on_request(self, config: "Cluster") -> Iterable[Claim]:
        from quorate.families.corosync.claims import claims_on_request

        return claims_on_request(config)

    def why_unknown(self, config: "Cluster", claim: Claim) -> str | None:
        from quorate.families.corosync.claims import why_unknown

        return why_unknown(config, claim)

    def promising(self, config: "Cluster", name: str) -> "Cluster | None":
        from quorate.families.corosync.claims import promising

        return promising(config, name)

    def acceptances(self, config: "Cluster") -> Sequence[Acceptance]:
        from quorate.families.corosync.claims import acceptances

        return acceptances(config)

    def remedies(self, config: "Cluster", claims: Sequence[Claim]) -> Iterable[str]:
        from quorate.families.corosync.claims import remedies

        return remedies(config, claims)

    def not_checked(self, config: "Cluster") -> Iterable[str]:
        from quorate.families.corosync.claims import not_checked

        return not_checked(config)

    def places(self, config: "Cluster", claims: Sequence[Claim]) -> Sequence[Place | None]:
        from quorate.families.corosync.claims import place_of

        return [place_of(config, claim) for claim in claims]

    def describe(self, config: "Cluster") -> str:
        return config.description

    def dump(self, config: "Cluster") -> str:
        from quorate.families.corosync.conf_file import dump

        return dump(config)

    def convert(self, loaded: Loaded["Cluster"]) -> str:
        """`dump` lacks the addresses, and has the supplement only as comments."""
        raise InputError(
            "corosync.conf needs no conversion; edit a copy, and put sites and promises in a file "
            "for --with",
            loaded.source,
        )

    def facts(self, config: "Cluster") -> Mapping[str, str]:
        return {"nodes": str(len(config.nodes)), "witness": "QDevice" if config.device else "none"}

    def encode(self, scenario: Any) -> Mapping[str, Any]:
        return dict(scenario.to_json())

    def decode(self, data: Mapping[str, Any]) -> Scenario:
        from quorate.families.corosync.claims import QuorumScenario

        return QuorumScenario.from_json(data)

    def edits(self, config: "Cluster") -> Iterable[Edit["Cluster"]]:
        from quorate.families.corosync.edits import quorum_edits

        return quorum_edits(config)

    def what_if(self, loaded: Loaded[Any], steps: Sequence[str], *, now: bool) -> WhatIf:
        from quorate.families.corosync.what_if import what_if

        return what_if(loaded, loaded.config, steps, now=now)

    def reproduce(self, run: "Replayed", progress: Callable[[str], None]) -> "Reproduction":
        from quorate.families.corosync.reproduction import prepared

        return prepared(run)(progress)

    def export_script(self) -> str:
        from quorate.families.corosync.known import export_program

        script = (resources.files(__package__) / "export.sh").read_text(encoding="utf-8")
        return script.replace("COROSYNC_PROGRAM", export_program())

    def examples(self) -> Mapping[str, Example]:
        """The first line of each file is a comment with its summary."""
        examples = {}
        for file in (resources.files(__package__) / "examples").iterdir():
            text = file.read_text(encoding="utf-8")
            summary = text.partition("\n")[0].removeprefix("# ")
            examples[file.name.removesuffix(".conf")] = Example(file.name, summary, text)
        return examples
