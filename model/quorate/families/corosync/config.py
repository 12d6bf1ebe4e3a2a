"""A corosync cluster as immutable values: its settings as they are written, and what corosync makes
of them."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any, Self

from quorate.errors import Place
from quorate.families.kit import cluster as kit
from quorate.families.kit.cluster import MOST_FAULTS, MOST_NODES, FaultSupport, Host, Witness
from quorate.families.kit.machines import same_machine
from quorate.families.kit.settings import Unmodelled
from quorate.families.kit.stored import from_json, optional, to_json
from quorate.text import escaped, number_of, written

COROSYNC, QDEVICE = "corosync", "corosync-qdevice"

MOST_LINKS = 8
MOST_VOTES = 509
"""corosync holds the quorum in one byte, so with more votes it wraps around."""


class Refused(ValueError):
    """The cluster cannot be. `key` is the setting to blame, as in `Cluster.places`."""

    def __init__(self, key: str, reason: str) -> None:
        super().__init__(reason)
        self.key = key


@dataclass(frozen=True)
class Node(Host):
    id: int
    votes: int = 1
    addresses: tuple[str, ...] = field(default=(), compare=False)


@dataclass(frozen=True)
class Device(Witness):
    """A QDevice. `votes` is None if it is not written."""

    algorithm: str = "ffsplit"
    votes: int | None = 1
    tie_breaker: str = "lowest"
    keeps_active: bool = True
    has_host: bool = True
    host: str = field(default="", compare=False)
    timeout_ms: int = field(default=10_000, compare=False)
    sync_timeout_ms: int = field(default=30_000, compare=False)


@dataclass(frozen=True)
class UnmodelledOption(Unmodelled):
    """A corosync option that is not modelled. It affects all claims, or only those in which a node
    starts or rings join."""

    only_with_repairs: bool = False


@dataclass(frozen=True)
class Cluster(kit.Cluster):
    """A corosync cluster's nodes and quorum options. `nodes` are in the order of their ids. The
    options have the names and values that they have in corosync.conf; the properties say what is in
    effect. `places` has the place of each setting by its path, such as quorum.two_node. `token_ms`
    and `consensus_ms` are in effect (rule T1), or 0 without corosync.conf. Raises `Refused` for
    what corosync does not start with."""

    witness_name = "QDevice"
    node_keys = ("name", "site", "watchdog")
    isolates_last_node = False
    status_name = "the output of corosync-quorumtool -s or pvecm status"

    nodes: tuple[Node, ...]
    has_provider: bool = True
    expected_votes: int = 0
    two_node: bool = False
    wait_for_all: bool | None = None
    last_man_standing: bool = False
    auto_tie_breaker: bool = False
    auto_tie_breaker_node: str = "lowest"
    device: Device | None = None
    unmodelled: tuple[UnmodelledOption, ...] = field(default=(), kw_only=True)
    token_ms: int = field(default=0, compare=False)
    least_token_ms: int = field(default=0, compare=False, kw_only=True)
    """The shortest effective token that fits the other timers in the file."""
    tuned_timers: tuple[str, ...] = field(default=(), compare=False, repr=False, kw_only=True)
    """The further settings that can make corosync lose a node sooner, or regain it later."""
    minor_timers: tuple[Mapping[str, tuple[int, Place]], ...] = field(
        default=(), compare=False, repr=False, kw_only=True
    )
    """The timers that only have to fit the token: those of the file, then those of each link."""
    consensus_ms: int = field(default=0, compare=False)
    token_coefficient_ms: int = field(default=0, compare=False, kw_only=True)
    transport: str = field(default="knet", compare=False, kw_only=True)
    version: tuple[int, ...] = field(default=(), compare=False, repr=False)
    """corosync's version, if the input shows it."""
    hardware_watchdogs: tuple[str, ...] = optional(())
    """The nodes whose watchdog keeps running while they are frozen."""
    bonds: tuple[tuple[str, str], ...] = field(default=(), compare=False, kw_only=True)
    """The nodes whose links all use one load-balancing bond, each with the name of that bond."""

    def __post_init__(self) -> None:
        for key, reason in (*self._beyond_limits(), *self._conflicts()):
            raise Refused(key, reason)

    def _beyond_limits(self) -> Iterator[tuple[str, str]]:
        ids = [node.id for node in self.nodes]
        if not 1 <= len(ids) <= MOST_NODES:
            yield "nodelist", f"there are {len(ids)} nodes; quorate checks 1 to {MOST_NODES}"
        elif ids != sorted(set(ids)) or len(set(self.names)) < len(ids):
            yield "nodelist", "two nodes have the same name or nodeid; make them unique"
        elif min(self.expected_votes, self.device_votes, *(n.votes for n in self.nodes)) < 0:
            yield "nodelist", "a number of votes is negative; use 0 or more"
        elif not 1 <= self.all_votes <= MOST_VOTES or not self.starting_votes:
            yield (
                "quorum.expected_votes" if self.expected_votes else "nodelist",
                f"the cluster expects {self.starting_votes and self.all_votes} votes; corosync "
                f"computes a correct quorum for 1 to {MOST_VOTES}, so stay within that",
            )
        lengths = [*dict(self.promises.written).values(), *map(len, self.promises.in_order)]
        if not all(0 <= length <= MOST_FAULTS for length in lengths):
            yield (
                "survives",
                f"the required number of faults is out of range; use 0 to {MOST_FAULTS}",
            )

    def _conflicts(self) -> Iterator[tuple[str, str]]:
        def refusal(what: str, remedy: str) -> str:
            return f"corosync does not start with {what}; {remedy}"

        if self.last_man_standing and self._tie_breaker and not self.tie_breaker:
            what = (
                "auto_tie_breaker and last_man_standing, an odd number of votes and no wait_for_all"
            )
            yield "quorum.auto_tie_breaker", refusal(what, "add wait_for_all: 1")
        if self.device is None:
            return
        for option, is_on in (
            ("two_node", self.two_node),
            ("last_man_standing", self.last_man_standing),
            ("auto_tie_breaker", self.tie_breaker),
        ):
            if is_on:
                yield f"quorum.{option}", refusal(f"{option} and a QDevice", f"remove {option}")
        if self.device.votes is None and (
            self.expected_votes or self.node_votes != len(self.nodes)
        ):
            what = "expected_votes" if self.expected_votes else "nodes that do not have 1 vote"
            yield (
                "quorum.device",
                refusal(f"{what} and a QDevice without votes", "set votes in the device section"),
            )
        if self.expected_votes and 0 < self.device_votes > self.expected_votes - 2:
            what = "an expected_votes that is less than 2 above the votes of the QDevice"
            yield "quorum.expected_votes", refusal(what, "raise it, or remove it")

    @property
    def witness(self) -> Device | None:
        return self.device

    @property
    def fault_support(self) -> FaultSupport:
        return self.support_with()

    @property
    def partial_properties(self) -> tuple[str, ...]:
        faults = ("freeze", "cut", "kill")
        survival = (f"survives-{fault}" for fault in (*faults, "stalled-disk"))
        return (*survival, *(f"no-dual-activity-after-{fault}" for fault in faults))

    @property
    def base_token_ms(self) -> int:
        """totem.token, without the time that token_coefficient adds."""
        return self.token_ms - max(0, len(self.nodes) - 2) * self.token_coefficient_ms

    @property
    def link_count(self) -> int:
        """The number of corosync links that every node has, or 0 if the files do not show it."""
        # A status output, which has no token time, lists only one address per node.
        counts = (len({*node.addresses}) for node in self.nodes if self.token_ms)
        return min(filter(None, counts), default=0)

    def support_with(self, *programs: str, unsupervised: tuple[str, ...] = ()) -> FaultSupport:
        """Return the partial faults of a cluster whose nodes also run these programs."""
        own = (COROSYNC, QDEVICE) if self.device else (COROSYNC,)
        return FaultSupport(
            ("freeze", "stall-disk", "cut", "kill"),
            dict.fromkeys((*own, *programs, *unsupervised), frozenset(self.names)),
            {"qdevice": QDEVICE, "pmxcfs": "pve-cluster", "pacemakerd": "pacemaker"},
            unsupervised,
        )

    def with_witness(self, witness: Witness) -> Self:
        assert isinstance(witness, Device)
        return replace(self, device=witness)

    def node_at(self, host: str) -> str | None:
        """The node that has this name or address."""
        for node in self.nodes:
            if any(same_machine(host, own) for own in (node.name, *node.addresses)):
                return node.name
        return None

    def is_own_address(self, host: str) -> bool:
        """On each node, this host is the node itself. Nodes that share a machine, as in a test,
        have such addresses as their own."""
        if any(same_machine(host, own) for own in ("localhost", "ip6-localhost", "::1", "0.0.0.0")):
            return True
        addresses = (address for node in self.nodes for address in node.addresses)
        is_one_machine = any(address.startswith("127.") for address in addresses)
        return same_machine(host, "127.0.0.1") or (host.startswith("127.") and not is_one_machine)

    @property
    def node_votes(self) -> int:
        return sum(node.votes for node in self.nodes)

    @property
    def device_votes(self) -> int:
        if self.device is None:
            return 0
        return len(self.nodes) - 1 if self.device.votes is None else self.device.votes

    @property
    def starting_votes(self) -> int:
        """What a node expects when it starts. Written votes of a QDevice are not in it."""
        is_implied = self.device is not None and self.device.votes is None
        return self.expected_votes or self.node_votes + (self.device_votes if is_implied else 0)

    @property
    def all_votes(self) -> int:
        """What a node expects once it has met all others (rule V3)."""
        return max(self.starting_votes, self.node_votes + self.device_votes)

    @property
    def quorum(self) -> int:
        """While all nodes run."""
        return 1 if self.is_two_node and len(self.nodes) <= 2 else self.all_votes // 2 + 1

    @property
    def waits_for_all(self) -> bool:
        """two_node implies it even if a tie breaker then switches two_node off."""
        return self.two_node if self.wait_for_all is None else self.wait_for_all

    @property
    def is_two_node(self) -> bool:
        return self.two_node and not self._tie_breaker

    @property
    def stands_last(self) -> bool:
        return self.last_man_standing and all(node.votes <= 1 for node in self.nodes)

    @cached_property
    def _tie_breaker(self) -> str | tuple[int, ...]:
        text = self.auto_tie_breaker_node if self.auto_tie_breaker else ""
        if text in {"lowest", "highest"}:
            return text
        ids = []
        for word in text.split():
            # As strtol reads it: the list ends at the first character that is no digit.
            digits = word[: len(word) - len(word.lstrip("0123456789"))]
            if not digits.strip("0"):
                break
            ids.append(int(digits))
            if digits != word:
                break
        return tuple(ids)

    @property
    def tie_breaker(self) -> str | tuple[int, ...]:
        """lowest, highest or node ids; empty if auto_tie_breaker is not in effect."""
        return () if self.node_votes % 2 and not self.waits_for_all else self._tie_breaker

    @property
    def why_no_device_vote(self) -> str:
        """Why corosync-qdevice does not start, although corosync expects its votes."""
        device = self.device
        if device is None:
            return ""
        if not device.has_host:
            return "net.host is missing"
        if device.algorithm == "ffsplit" and device.votes != 1:
            return "the ffsplit algorithm needs the line votes: 1"
        if device.algorithm == "ffsplit" and any(node.votes != 1 for node in self.nodes):
            return "the ffsplit algorithm needs exactly 1 vote on every node"
        return ""

    @property
    def description(self) -> str:
        return f"{escaped(self.name)}: corosync, {self.summary}"

    @property
    def summary(self) -> str:
        return f"{self.node_summary}; {self.vote_summary}"

    @property
    def node_summary(self) -> str:
        """The nodes, the QDevice, and the options that are in effect."""
        options = {
            "two_node": self.is_two_node,
            "wait_for_all": self.waits_for_all,
            "last_man_standing": self.stands_last,
            "auto_tie_breaker": self.tie_breaker,
        }
        parts = [number_of(len(self.nodes), "node")]
        if self.device:
            votes = number_of(self.device_votes, "vote")
            parts.append(f"a QDevice ({written(self.device.algorithm)}, {votes})")
        parts += (option for option, is_on in options.items() if is_on)
        return ", ".join(parts)

    @property
    def vote_summary(self) -> str:
        if not self.has_provider:
            return "no quorum provider"
        if any(not setting.only_with_repairs for setting in self.unmodelled):
            return "votes are not checked"
        return f"quorum is {self.quorum} of {number_of(self.all_votes, 'vote')}"

    def to_json(self) -> dict[str, Any]:
        return dict(to_json(self))

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> Self:
        """Rebuild a cluster from the output of `to_json`. Raises `KeyError`, `TypeError` or
        `ValueError` for any other data."""
        return from_json(cls, data)  # type: ignore[no-any-return]
