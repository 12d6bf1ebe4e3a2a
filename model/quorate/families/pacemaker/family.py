"""Pacemaker clusters as a family. What `check` does not need is imported late."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from importlib import resources
from pathlib import Path
from typing import TYPE_CHECKING, Any

from quorate.checker.claim import Acceptance, Claim
from quorate.checker.family import Chapter, Edit, Example, Family, Loaded
from quorate.checker.files import shown
from quorate.checker.model import Scenario
from quorate.errors import InputError, Place
from quorate.families.corosync.claims import claims_on_request, remedies
from quorate.families.kit.promises import acceptances, not_checked, promising
from quorate.families.pacemaker.claims import claims_of, place_of, why_unknown
from quorate.families.pacemaker.config import Config
from quorate.families.pacemaker.fencing.rules import fencing_of
from quorate.families.pacemaker.listing import listing
from quorate.families.pacemaker.notes import notes_on
from quorate.families.pacemaker.readers.export import export_script
from quorate.families.pacemaker.readers.files import read_files
from quorate.families.pacemaker.recognition import PacemakerFiles
from quorate.families.pacemaker.scenarios import PacemakerScenario
from quorate.report.text.what_if import WhatIf
from quorate.text import enumerated, escaped, number_of, written

if TYPE_CHECKING:
    from quorate.checker.trace_lines import Replayed
    from quorate.report.text.reproduction import Reproduction


class Pacemaker(PacemakerFiles, Family[Config]):
    name = "pacemaker"
    chapters = (
        Chapter(
            "Pacemaker",
            "Failover, fencing and the order of actions, from the CIB.",
            tuple(
                f"pacemaker: {kind}"
                for kind in (
                    "crash",
                    "takeover",
                    "race",
                    "start",
                    "stop",
                    "beside",
                    "failback",
                    "failure",
                    "all",
                )
            ),
        ),
    )

    def read_together(self, paths: Sequence[Path], supplement: Path | None) -> Loaded[Config]:
        config, found = read_files(paths, supplement)
        first, *others = map(shown, paths)
        beside = shown(supplement) if supplement else None
        return Loaded(
            self, config, first, (*notes_on(config, first), *found), beside, tuple(others)
        )

    def read(self, path: Path, supplement: Path | None) -> Loaded[Config]:
        return self.read_together([path], supplement)

    def export_script(self) -> str:
        return export_script()

    def claims(self, config: Config) -> Iterable[Claim]:
        return claims_of(config)

    def claims_on_request(self, config: Config) -> Iterable[Claim]:
        return claims_on_request(config.corosync)

    def why_unknown(self, config: Config, claim: Claim) -> str | None:
        return why_unknown(config, claim)

    def promising(self, config: Config, name: str) -> Config | None:
        cluster = promising(config.corosync, name)
        return replace(config, corosync=cluster) if cluster else None

    def acceptances(self, config: Config) -> Sequence[Acceptance]:
        return acceptances(config.corosync)

    def remedies(self, config: Config, claims: Sequence[Claim]) -> Iterable[str]:
        return remedies(config.corosync, claims)

    def not_checked(self, config: Config) -> Iterable[str]:
        yield from not_checked(config.corosync)
        if stopped := [
            written(resource.name)
            for resource in config.resources
            if all(member.target_role == "Stopped" for member in resource.members)
        ]:
            more = [f"{len(stopped) - 3} more"] * (len(stopped) > 3)
            yield f"{enumerated([*stopped[:3], *more])}, because of target-role=Stopped"

    def places(self, config: Config, claims: Sequence[Claim]) -> Sequence[Place | None]:
        return [place_of(config, claim) for claim in claims]

    def describe(self, config: Config) -> str:
        services = [r for r in config.resources if not r.members[0].is_fence_device]
        _, _, quorum = config.corosync.description.removeprefix(
            escaped(config.corosync.name)
        ).partition(", ")
        parts = f"{number_of(len(services), 'resource')}, {_fencing(config)}"
        return f"{escaped(config.name)}: Pacemaker, {parts}, {quorum}"

    def facts(self, config: Config) -> Mapping[str, str]:
        witness = "QDevice" if config.corosync.device else "none"
        return {"nodes": str(len(config.nodes)), "witness": witness, "fencing": _fencing(config)}

    def dump(self, config: Config) -> str:
        return listing(config)

    def convert(self, loaded: Loaded[Config]) -> str:
        """`dump` lacks most parameters."""
        reason = "a CIB needs no conversion; edit a copy, and put promises in a file for --with"
        raise InputError(reason, loaded.source)

    def encode(self, scenario: Any) -> Mapping[str, Any]:
        return dict(scenario.to_json())

    def decode(self, data: Mapping[str, Any]) -> Scenario:
        scenario = PacemakerScenario.from_json(data)
        if all(claim.scenario != scenario for claim in claims_of(scenario.subject)):
            raise ValueError("no claim has this scenario")
        return scenario

    def edits(self, config: Config) -> Iterable[Edit[Config]]:
        from quorate.families.pacemaker.edits import edits_of  # noqa: PLC0415

        return edits_of(config)

    def what_if(self, loaded: Loaded[Any], steps: Sequence[str], *, now: bool) -> WhatIf:
        from quorate.families.pacemaker.what_if import what_if  # noqa: PLC0415

        return what_if(loaded, steps, now=now)

    def reproduce(self, run: "Replayed", progress: Callable[[str], None]) -> "Reproduction":
        from quorate.families.pacemaker.reproduction import prepared  # noqa: PLC0415

        return prepared(run)(progress)

    def examples(self) -> Mapping[str, Example]:
        """The first line of each file is a comment with its summary."""
        examples = {}
        for file in (resources.files(__package__) / "examples").iterdir():
            text = file.read_text(encoding="utf-8")
            summary = text.partition("\n")[0].removeprefix("# ")
            examples[file.name.removesuffix(".crm")] = Example(file.name, summary, text)
        return examples


def _fencing(config: Config) -> str:
    fencing = fencing_of(config)
    if not config.stonith_enabled:
        return "fencing off"
    if fencing.has_disk or fencing.is_diskless:
        return f"SBD {'with' if fencing.has_disk else 'without'} a disk"
    return number_of(len(config.devices), "fence device")
