"""Proxmox VE as a family. What `check` does not need is imported late."""

from collections.abc import Hashable, Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any

from quorate.checker.claim import Acceptance, Claim
from quorate.checker.family import Chapter, Edit, Example, Family, Loaded
from quorate.checker.files import shown
from quorate.checker.model import Scenario
from quorate.errors import InputError, Place
from quorate.families.corosync import claims as quorum
from quorate.families.corosync.claims import quorum_claims
from quorate.families.kit.promises import acceptances
from quorate.families.proxmox.claims import (
    GuestScenario,
    claims_on_request,
    guest_claims,
    not_checked,
    place_of,
    promising,
    remedies,
    why_unknown,
    with_doubt,
)
from quorate.families.proxmox.config import Config
from quorate.families.proxmox.readers.export import export_script
from quorate.families.proxmox.readers.folder import read_config
from quorate.families.proxmox.recognition import ProxmoxFiles
from quorate.families.proxmox.summary import describe, dump, notes
from quorate.report.text.what_if import WhatIf

_PICTURES = ("no_reset_after_crash", "comes_back", "runs_once")


class Proxmox(ProxmoxFiles, Family[Config]):
    name = "proxmox"
    chapters = (
        Chapter(
            "Proxmox VE",
            "The manager fences by waiting for a watchdog, and chooses a node without a look at "
            "the disks.",
            tuple(f"proxmox: {kind}" for kind in _PICTURES),
        ),
    )

    def read_together(self, paths: Sequence[Path], supplement: Path | None) -> Loaded[Config]:
        config, found = read_config(paths, supplement)
        first, *others = map(shown, paths)
        beside = shown(supplement) if supplement else None
        return Loaded(self, config, first, (*notes(config, first), *found), beside, tuple(others))

    def read(self, path: Path, supplement: Path | None) -> Loaded[Config]:
        return self.read_together([path], supplement)

    def export_script(self) -> str:
        return export_script()

    def claims(self, config: Config) -> Iterable[Claim]:
        own = (with_doubt(config, claim) for claim in guest_claims(config))
        return (*quorum_claims(config.cluster), *own)

    def claims_on_request(self, config: Config) -> Iterable[Claim]:
        own = (with_doubt(config, claim) for claim in claims_on_request(config))
        return (*quorum.claims_on_request(config.cluster), *own)

    def why_unknown(self, config: Config, claim: Claim) -> str | None:
        return why_unknown(config, claim)

    def promising(self, config: Config, name: str) -> Config | None:
        return promising(config, name)

    def acceptances(self, config: Config) -> Sequence[Acceptance]:
        return acceptances(config.cluster)

    def remedies(self, config: Config, claims: Sequence[Claim]) -> Iterable[str]:
        return remedies(config, claims)

    def not_checked(self, config: Config) -> Iterable[str]:
        return not_checked(config)

    def places(self, config: Config, claims: Sequence[Claim]) -> Sequence[Place | None]:
        return [place_of(config, claim) for claim in claims]

    def symmetry_class(self, claim: Claim) -> Hashable | None:
        scenario = claim.scenario
        return scenario.symmetry_class(claim) if isinstance(scenario, GuestScenario) else None

    def describe(self, config: Config) -> str:
        return describe(config)

    def dump(self, config: Config) -> str:
        return dump(config)

    def convert(self, loaded: Loaded[Config]) -> str:
        raise InputError(
            "the files of Proxmox VE need no conversion; edit a copy, and put sites and promises "
            "in a file for --with",
            loaded.source,
        )

    def facts(self, config: Config) -> Mapping[str, str]:
        cluster = config.cluster
        return {
            "nodes": str(len(cluster.nodes)),
            "witness": "QDevice" if cluster.device else "none",
        }

    def encode(self, scenario: Any) -> Mapping[str, Any]:
        return dict(scenario.to_json())

    def decode(self, data: Mapping[str, Any]) -> Scenario:
        return GuestScenario.from_json(data)

    def edits(self, config: Config) -> Iterable[Edit[Config]]:
        from quorate.families.proxmox.edits import edits  # noqa: PLC0415

        return edits(config)

    def what_if(self, loaded: Loaded[Any], steps: Sequence[str], *, now: bool) -> WhatIf:
        from quorate.families.proxmox.what_if import what_if  # noqa: PLC0415

        return what_if(loaded, steps, now=now)

    def examples(self) -> Mapping[str, Example]:
        """The first line of each corosync.conf is a comment with its summary."""
        examples = {}
        for folder in (Path(__file__).parent / "examples").iterdir():
            files = {
                file.relative_to(folder).as_posix(): file.read_text(encoding="utf-8")
                for file in sorted(folder.rglob("*"))
                if file.is_file()
            }
            summary = files["corosync.conf"].partition("\n")[0].removeprefix("# ")
            examples[folder.name] = Example(folder.name, summary, files)
        return examples
