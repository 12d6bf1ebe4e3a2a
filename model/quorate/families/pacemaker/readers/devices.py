"""Converts the fence devices of a CIB."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field

from quorate.families.pacemaker.fencing.config import BOARDS, FenceDevice
from quorate.families.pacemaker.readers.cib import (
    Cib,
    Options,
    Setting,
    milliseconds,
)
from quorate.families.pacemaker.readers.elements import Element
from quorate.families.pacemaker.readers.nodes import CibNode
from quorate.text import written

_FENCING = [
    *(f"pcmk_host_{key}" for key in ("list", "map", "check", "argument")),
    *("pcmk_delay_base", "pcmk_delay_max", "pcmk_action_limit"),
    *(
        f"pcmk_{action}_{key}"
        for action in ("reboot", "off", "on", "list", "monitor", "status")
        for key in ("action", "timeout", "retries")
    ),
]


@dataclass
class DeviceReader:
    """`cluster` has the cluster options."""

    cib: Cib
    nodes: Sequence[CibNode]
    cluster: Options
    _boards: dict[tuple[str, ...], tuple[str, tuple[str, ...]]] = field(default_factory=dict)

    def read(
        self, element: Element, agent: str, settings: dict[str, Setting], meta: Options
    ) -> FenceDevice:
        cib, options = self.cib, Options(self.cib, settings, element.id)
        Options(cib, meta.settings, element.id).expect("provides")
        cib.check_spelling({k: v for k, v in settings.items() if k.startswith("pcmk")}, _FENCING)
        for key in ("pcmk_reboot_action", "pcmk_off_action", "action"):
            options.expect(key, "reboot", "off", "poweroff")
        options.expect("pcmk_host_check", "static-list", "dynamic-list", "status", "none")
        hosts = self._hosts(options, agent)
        if agent.startswith(BOARDS) and hosts:
            self._check_address(element, options, hosts)
        targets = [node.name for node in self.nodes if hosts is None or node.name in hosts]
        most = options.time("pcmk_delay_max", 0) // 1000 * 1000
        bases = {node: min(_base_delay(options, node), most or 2**62) for node in targets}
        own = options.time("delay", 0)
        is_off = self.cluster.text("stonith-action").lower() in {"off", "poweroff"}
        return FenceDevice(
            element.id,
            hosts,
            tuple((node, base + own) for node, base in bases.items() if base + own > 0),
            max(0, most - min(bases.values(), default=0)),
            options.time("pcmk_off_timeout" if is_off else "pcmk_reboot_timeout", None),
            place=cib.place(element),
        )

    def _check_address(self, element: Element, options: Options, hosts: tuple[str, ...]) -> None:
        """A board switches one machine off, so a copied address fences the wrong one."""
        address = options.text("ip") or options.text("ipaddr")
        is_masked = not re.search(r"\d", address) or re.search(r"[*<]|\bx+\b", address.lower())
        if not is_masked:
            board = (address, *map(options.text, ("ipport", "target", "plug", "port")))
            other, others = self._boards.setdefault(board, (element.id, hosts))
            if {*map(str.casefold, others)}.isdisjoint(map(str.casefold, hosts)):
                names = f"{written(other)} and {written(element.id)}"
                what = f"one IPMI address for different nodes, as in {names}"
                self.cib.leave_out(what, element, [other, element.id])

    def _hosts(self, options: Options, agent: str) -> tuple[str, ...] | None:
        is_listed = bool({"pcmk_host_list", "pcmk_host_map"} & options.settings.keys())
        check = options.text("pcmk_host_check", "static-list" if is_listed else "dynamic-list")
        # The plugins of Linux-HA answer the fencer's question with one of these parameters.
        own = [key for key in ("hostlist", "hostname") if key in options.settings]
        if check.lower() == "static-list":
            names = [*_words(options.text("pcmk_host_list")), *_mapped(options)]
        elif check.lower() == "dynamic-list" and own and not agent.startswith("fence_"):
            names = _words(options.text(own[0]))
        else:
            return None
        spelling = {node.name.lower(): node.name for node in self.nodes}
        return tuple(dict.fromkeys(spelling.get(name.lower(), name) for name in names))


def _words(text: str) -> list[str]:
    return re.findall(r"[^\s,;]+", text)


def _mapped(options: Options) -> Iterator[str]:
    for entry in re.split(r"[; \t]", re.sub(r"\\.", "_", options.text("pcmk_host_map"))):
        # Of a:1,b:2 the fencer takes "1,b" for the name, as here.
        yield from [name for name in re.split("[:=]", entry)[:-1] if name][-1:]


def _base_delay(options: Options, node: str) -> int:
    text = options.text("pcmk_delay_base")
    if ":" not in text:
        return max(0, options.time("pcmk_delay_base", 0)) // 1000 * 1000
    options.cib.spend(len(text))
    entries = [entry.partition(":") for entry in re.findall(r"[^;\s]+", text)]
    # Some versions take the first entry that the node's name begins with.
    for name, _, value in entries:
        if name and node.lower().startswith(name.lower()):
            delay = milliseconds(value)
            if delay is None or len(name) < len(node):
                options.leave_out("pcmk_delay_base")
            return max(0, delay or 0) // 1000 * 1000
    return 0
