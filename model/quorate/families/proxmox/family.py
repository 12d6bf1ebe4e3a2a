"""Proxmox VE as a family. Every command loads this module, so it imports the others late."""

# ruff: noqa: PLC0415

from collections.abc import Hashable, Iterable, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, Any

from quorate.checker.claim import Acceptance, Claim
from quorate.checker.family import Chapter, Edit, Example, Loaded
from quorate.checker.model import Scenario
from quorate.errors import InputError, Place
from quorate.families.proxmox.readers.files import ProxmoxFiles
from quorate.report.text.what_if import WhatIf

if TYPE_CHECKING:
    from quorate.families.proxmox.config import Config

_PICTURES = ("no_reset_after_crash", "comes_back", "runs_once")


class Proxmox(ProxmoxFiles):
    chapters = (
        Chapter(
            "Proxmox VE",
            "The manager fences by waiting for a watchdog, and chooses a node without a look at "
            "the disks.",
            tuple(f"proxmox: {kind}" for kind in _PICTURES),
        ),
    )

    def read_together(self, paths: Sequence[Path], supplement: Path | None) -> Loaded["Config"]:
        from quorate.families.proxmox.summary import notes

        loaded = super().read_together(paths, supplement)
        return replace(loaded, notes=(*notes(loaded.config, loaded.source), *loaded.notes))

    def claims(self, config: "Config") -> Iterable[Claim]:
        from quorate.families.corosync.claims import quorum_claims
        from quorate.families.proxmox.claims import guest_claims, with_doubt

        own = (with_doubt(config, claim) for claim in guest_claims(config))
        return (*quorum_claims(config.cluster), *own)

    def claims_on_request(self, config: "Config") -> Iterable[Claim]:
        from quorate.families.corosync.claims import claims_on_request as about_quorum
        from quorate.families.proxmox.claims import claims_on_request, with_doubt

        own = (with_doubt(config, claim) for claim in claims_on_request(config))
        return (*about_quorum(config.cluster), *own)

    def why_unknown(self, config: "Config", claim: Claim) -> str | None:
        from quorate.families.proxmox.claims import why_unknown

        return why_unknown(config, claim)

    def promising(self, config: "Config", name: str) -> "Config | None":
        from quorate.families.proxmox.claims import promising

        return promising(config, name)

    def acceptances(self, config: "Config") -> Sequence[Acceptance]:
        from quorate.families.corosync.claims import acceptances

        return acceptances(config.cluster)

    def remedies(self, config: "Config", claims: Sequence[Claim]) -> Iterable[str]:
        from quorate.families.proxmox.claims import remedies

        return remedies(config, claims)

    def not_checked(self, config: "Config") -> Iterable[str]:
        from quorate.families.proxmox.claims import not_checked

        return not_checked(config)

    def places(self, config: "Config", claims: Sequence[Claim]) -> Sequence[Place | None]:
        from quorate.families.proxmox.claims import place_of

        return [place_of(config, claim) for claim in claims]

    def symmetry_class(self, claim: Claim) -> Hashable | None:
        from quorate.families.proxmox.claims import GuestScenario

        scenario = claim.scenario
        return scenario.symmetry_class(claim) if isinstance(scenario, GuestScenario) else None

    def describe(self, config: "Config") -> str:
        from quorate.families.proxmox.summary import describe

        return describe(config)

    def dump(self, config: "Config") -> str:
        from quorate.families.proxmox.summary import dump

        return dump(config)

    def convert(self, loaded: Loaded["Config"]) -> str:
        raise InputError(
            "the files of Proxmox VE need no conversion; edit a copy, and put sites and promises "
            "in a file for --with",
            loaded.source,
        )

    def facts(self, config: "Config") -> Mapping[str, str]:
        cluster = config.cluster
        return {
            "nodes": str(len(cluster.nodes)),
            "witness": "QDevice" if cluster.device else "none",
        }

    def encode(self, scenario: Any) -> Mapping[str, Any]:
        return dict(scenario.to_json())

    def decode(self, data: Mapping[str, Any]) -> Scenario:
        from quorate.families.proxmox.claims import GuestScenario

        return GuestScenario.from_json(data)

    def edits(self, config: "Config") -> Iterable[Edit["Config"]]:
        from quorate.families.proxmox.edits import edits

        return edits(config)

    def what_if(self, loaded: Loaded[Any], steps: Sequence[str], *, now: bool) -> WhatIf:
        from quorate.families.proxmox.what_if import what_if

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
