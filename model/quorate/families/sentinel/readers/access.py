"""Checks that the processes may talk to each other, which the model takes for granted (V9).

No message repeats a password or the name of a user.
"""

import re
from collections.abc import Sequence
from itertools import product

from quorate.checker.notes import NoteKind
from quorate.errors import Place
from quorate.families.deployment.hosts import TOP, is_pod, remote
from quorate.families.deployment.reading import ALL, SURVIVAL, Reading
from quorate.families.kit.machines import host_of, is_mistyped_host
from quorate.families.sentinel.readers.acl import (
    HIDDEN,
    TO_MONITOR,
    TO_REPLICATE,
    TO_VOTE,
    User,
    users_of,
)
from quorate.families.sentinel.readers.defects import has_variable, report
from quorate.families.sentinel.readers.renames import check_renames
from quorate.families.sentinel.readers.setups import Setup
from quorate.families.sentinel.readers.startup import TLS_PROTOCOLS, check_limits, check_startup
from quorate.families.sentinel.readers.versions import VersionNeeds
from quorate.families.sentinel.settings import SETTINGS

_CREDENTIALS = ("pass", "auth", "user")
"""The endings of the directives that have a password or a user name."""
_LOOPBACK = ("127.", "::1", "localhost")


class Access:
    """The links between the servers and the sentinels of the master named `group`.

    If the cluster `is_seen_working`, what the files cannot show needs no condition.
    """

    def __init__(
        self,
        reading: Reading,
        servers: Sequence[Setup],
        sentinels: Sequence[Setup],
        group: str,
        *,
        is_seen_working: bool,
    ) -> None:
        self.is_seen_working = is_seen_working
        self.reading, self.servers, self.sentinels, self.group = reading, servers, sentinels, group
        self.setups = (*servers, *sentinels)
        self.needs = VersionNeeds(reading)
        self.users = {s: users_of(s) for s in self.setups if not s.value("aclfile").text}
        """A process is missing here if its ACL file was not given."""

    def check(self) -> None:
        for setup in self.setups:
            check_startup(self.reading, setup, self.needs)
        if any(setup.rejected for setup in self.setups):
            return  # The defaults that replace rejected values would cause false alarms.
        connections = 2 * len(self.sentinels) + len(self.servers)
        for setup in self.setups:
            check_limits(self.reading, setup, self.group, connections)
            if not self.reading.assembly.is_local:
                self._check_listening(setup)
                self._check_protected_mode(setup)
        check_renames(self.reading, self.servers, self.sentinels, self.group)
        self._check_ports()
        self._check_names()
        self._check_tls()
        self._check_sentinel_logins()
        self._check_server_logins()
        if len(self.users) < len(self.setups):
            what = "the ACLs allow every command that sentinels and replicas need"
            self.reading.condition(SURVIVAL, what)
        if not self.is_seen_working:
            self._assume_the_unseen()

    def _assume_the_unseen(self) -> None:
        reading = self.reading
        if any(setup.uses_tls for setup in self.setups):
            reading.condition(SURVIVAL, "the hosts accept each other's certificates and ciphers")
        forwarded = [setup for setup in self.setups if is_forwarded(reading, setup)]
        outside = {setup.announced("ip").text for setup in forwarded}
        for setup in (setup for setup in self.setups if setup not in forwarded):
            if not (_announces_elsewhere(setup) or setup.announced("ip").text in outside):
                continue
            text = (
                "a process announces an address or port on which it does not listen; if traffic "
                "to it is forwarded, accept this note or give an export"
            )
            reading.note(NoteKind.WARNING, setup.place, text, id="announced-elsewhere")
        users = (user for own in self.users.values() for user in own.values())
        if any(HIDDEN.fullmatch(password) for user in users for password in user.passwords):
            text = "the passwords, which the export hides, are assumed to match across hosts"
            reading.note(NoteKind.ASSUMED, reading.place, text, id="hidden-passwords")

    def _broken(self, place: Place, problem: str, remedy: str, *, is_certain: bool = True) -> None:
        """Report a link that cannot work. That is not certain if the status contradicts it."""
        is_certain &= not self.is_seen_working
        report(self.reading, place, problem, remedy, id="redis-link", is_certain=is_certain)

    def _check_listening(self, setup: Setup) -> None:
        announced, place = setup.announced("ip"), setup.last("bind").place
        masters = {own: own.value("sentinel.monitor", self.group) for own in self.sentinels}
        is_spread = bool(remote(v.text for own, v in masters.items() if own.home != setup.home))
        remedy = "use an address that the other hosts can reach"
        if is_spread and setup in masters and masters[setup].text.startswith(_LOOPBACK):
            problem = "this sentinel gives its clients a loopback address for the master"
            self._broken(masters[setup].place, problem, remedy)
        if any(map(is_mistyped_host, setup.bound)):
            problem = "bind has an invalid address, so the process does not start"
            self._broken(place, problem, "correct it")
        has_more = re.fullmatch(r"[\w.-]+:[0-9]+|[\w.:-]*[/,][\w.:/,-]*", announced.text)
        if has_more or is_mistyped_host(announced.text):
            problem = "the announced address is not a host, so the sentinels cannot resolve it"
            self._broken(announced.place, problem, "give one IP address or name, without a port")
        elif announced.text.startswith(_LOOPBACK):
            problem = "the announced address is a loopback address"
            self._broken(announced.place, problem, remedy, is_certain=is_spread)
        elif announced.text and not remote([announced.text]):
            reason = f"the announced address is a variable or a wildcard; {remedy}"
            self.reading.unknown(ALL, announced.place, reason)
        if all(address.startswith(_LOOPBACK) for address in setup.bound):
            # A tunnel may listen on the announced port.
            is_certain = is_spread and setup.port == setup.listening_port
            problem = "with this bind, no other host reaches the process"
            self._broken(place, problem, remedy, is_certain=is_certain)
        elif setup.bound[0].startswith(_LOOPBACK):  # V13
            problem = "bind must not begin with a loopback address"
            self.needs.at_least((7,), setup, place, problem, "put that address last")
        if (source := setup.value("bind-source-addr")).text.startswith(_LOOPBACK):
            problem = "from this bind-source-addr, no host is reachable"
            self._broken(source.place, problem, remedy, is_certain=is_spread)

    def _check_protected_mode(self, setup: Setup) -> None:
        """V14. Without the directive, the result depends on who built Redis."""
        is_open = setup in self.users and not self.users[setup]["default"].needs_password
        if not (is_open and setup.is_yes("protected-mode")):
            return
        place = setup.value("protected-mode").place
        reason = "protected-mode refuses other hosts unless a password is set"
        remedy = "add requirepass or protected-mode no"
        is_bound = " ".join(setup.last("bind").arguments) not in SETTINGS.default_values("bind")
        if is_bound and setup.version < (7,):
            self.needs.below((7,), setup, place, reason, remedy)
        elif setup.every("protected-mode") and (setup.version >= (7,) or not setup.every("bind")):
            self._broken(place, reason, remedy)
        else:
            text = f"{reason}, and it is on by default; {remedy}"
            self.reading.note(NoteKind.WARNING, place, text, id="protected-mode")

    def _check_ports(self) -> None:
        for server, sentinel in product(self.servers, self.sentinels):
            is_beside = TOP != server.home == sentinel.home and server.bound == sentinel.bound
            if is_beside and server.listening_port == sentinel.listening_port:
                reason = "a server and a sentinel on one host listen on the same port"
                self._broken(sentinel.value("port").place, reason, "give each its own port")

    def _check_names(self) -> None:
        """V16."""
        announced = [setup.announced("ip") for setup in self.setups]
        for sentinel in self.sentinels:
            values = (*(d[1] for d in sentinel.every("sentinel.monitor")), *announced)
            names = [v for v in values if v.text and isinstance(host_of(v.text), str)]
            if names and not sentinel.is_yes("sentinel.resolve-hostnames"):
                text = "since Redis 6.2, a host name needs sentinel resolve-hostnames yes"
                if sentinel.version >= (6, 2) and not has_variable(names[0].text):
                    self._broken(names[0].place, text, "add that line, or use IP addresses")
                elif not sentinel.version or sentinel.version >= (6, 2):
                    self.reading.note(NoteKind.WARNING, names[0].place, text, id="host-names")
            elif names and (sentinel.is_in_container or any(is_pod(name.text) for name in names)):
                text = (
                    "a stopped container loses its name, and slow lookups keep the sentinels in "
                    "TILT mode, where they start no failover; use fixed IP addresses"
                )
                self.reading.note(NoteKind.WARNING, names[0].place, text, id="container-names")

    def _check_tls(self) -> None:
        """V15."""
        protocols = TLS_PROTOCOLS
        uses_tls = any(setup.uses_tls for setup in self.setups)
        for setup in self.setups:
            if uses_tls and not (setup.uses_tls and setup.number("tls-port")):
                reason = (
                    "with TLS, every server and sentinel needs tls-port and tls-replication yes"
                )
                is_only_tls = not all(own.number("port") for own in self.setups)
                place = setup.last("tls-port").place
                self._broken(place, reason, "set both in this file", is_certain=is_only_tls)
            elif not (uses_tls or setup.number("port")):
                reason = (
                    "port 0 disables unencrypted connections, and no process has tls-replication "
                    "yes"
                )
                self._broken(setup.value("port").place, reason, "set it everywhere, or use a port")
            own = setup.value("tls-protocols")
            protocols &= TLS_PROTOCOLS.intersection(own.text.lower().split()) or protocols
            if uses_tls and not protocols:
                reason = "the processes have no tls-protocols in common"
                self._broken(own.place, reason, "use the same protocols everywhere")

    def _session(self, client: Setup, target: Setup, name: str, password: str) -> User | None:
        """The user that a connection ends up with. Only a sentinel goes on after a failed AUTH."""
        users = self.users[target]
        default, user = users["default"], users.get(name or "default", User())
        is_accepted = user.accepts(password, is_same_host=client.home == target.home)
        if password and is_accepted and (name or default.needs_password):
            return user
        is_open = default.is_on and not default.needs_password
        return default if is_open and (client.is_sentinel or not password) else None

    def _check_sentinel_logins(self) -> None:
        for sentinel, target in product(self.sentinels, self.users):
            if target.is_sentinel:
                name = sentinel.value("sentinel.sentinel-user")
                password = sentinel.value("sentinel.sentinel-pass")
                password = password if password.text else sentinel.value("requirepass")
                refusal = "the sentinels have different passwords, so they cannot vote"
                remedy = "give all sentinels the same credentials"
            elif _has_stray_login(sentinel):
                continue  # The wrong master name is already reported.
            else:
                name = sentinel.value("sentinel.auth-user", self.group)
                password = sentinel.value("sentinel.auth-pass", self.group)
                refusal = (
                    "sentinel auth-pass does not match the requirepass or user line of every "
                    "server, so the sentinels cannot monitor them all"
                )
                remedy = "use one password for all servers, and set it as auth-pass"
            if user := self._session(sentinel, target, name.text, password.text):
                self._check_rights(user, target, TO_VOTE if target.is_sentinel else TO_MONITOR)
            else:
                place = password.place if password else _password_place(target)
                self._broken(place, refusal, remedy, is_certain=_are_comparable(sentinel, target))

    def _check_server_logins(self) -> None:
        """A server is also tried on itself, since an export shows nothing about other hosts."""
        reading, targets = self.reading, [s for s in self.servers if s in self.users]
        for server, target in product(self.servers, targets):
            name, password = server.value("masteruser"), server.value("masterauth")
            if target.source and not target.number("replica-priority"):
                continue  # This replica never becomes the master.
            if user := self._session(server, target, name.text, password.text):
                self._check_rights(user, target, TO_REPLICATE)
                continue
            flaw = "does not match the password of every server" if password else "is missing"
            problem = f"this server's masterauth {flaw}"
            remedy = "set masterauth to the servers' password on every server, including the master"
            named = (user for user in self.users[target] if user != "default" and not name.text)
            if password and any(self._session(server, target, u, password.text) for u in named):
                problem = "this server has an ACL user's password as masterauth, but no masteruser"
                remedy = "set masteruser to that user's name"
            elif not name.text and any(other.value("masteruser").text for other in self.servers):
                remedy = "set masteruser and masterauth on every server, including the master"
            is_linked = self.is_seen_working and server.source is not None
            report(
                reading,
                password.place if password else _password_place(server),
                f"{problem}, so it cannot replicate from a new master",
                remedy,
                id="masterauth",
                is_certain=_are_comparable(server, target) and not is_linked,
            )
        for target in targets:
            writers = [u for u in self.users[target].values() if u.is_on and "set" in u.commands]
            # Earlier exports left out the key patterns.
            if not any(user.has_keys for user in writers):
                reading.condition(SURVIVAL, "the ACLs let some user write")

    def _check_rights(self, user: User, target: Setup, commands: frozenset[str]) -> None:
        name = next(name for name, own in self.users[target].items() if own is user)
        line = target.last("user", name)
        place = line.place
        rights = [rule for rule in line.arguments if not rule.startswith((">", "#"))]
        is_plain = not any(rule.startswith("(") or has_variable(rule) for rule in rights)
        if missing := sorted(commands - user.commands):
            problem = (
                f"an ACL denies {missing[0].upper().replace('|', ' ')}, which a failover needs"
            )
            remedy = f"add +{' +'.join(missing)} to this user"
            is_certain = is_plain and missing != ["multi"]  # V27
            report(self.reading, place, problem, remedy, id="denied-command", is_certain=is_certain)
        if "publish" not in commands or user.has_channel:
            return
        reason = (
            "an ACL without &* or &__sentinel__:hello prevents the sentinels from discovering "
            "each other"
        )
        remedy = "add &__sentinel__:hello to this user"
        default = target.last("acl-pubsub-default").parsed
        if user.has_channel is False or default == "resetchannels":
            self._broken(place, reason, remedy, is_certain=is_plain)
        elif not default:
            self.needs.below((7,), target, place, reason, remedy)


def _has_stray_login(sentinel: Setup) -> bool:
    """Whether auth-user or auth-pass names a master that the sentinel does not monitor."""
    logins = (*sentinel.every("sentinel.auth-user"), *sentinel.every("sentinel.auth-pass"))
    return not all(sentinel.every("sentinel.monitor", login[0].text) for login in logins)


def _password_place(setup: Setup) -> Place:
    return setup.last("requirepass" if setup.every("requirepass") else "user").place


def _are_comparable(*setups: Setup) -> bool:
    """Whether the credentials have no variables, and an export hides all passwords or none."""
    hidden = set()
    for setup in setups:
        words = [w for d in setup.directives if d.name.endswith(_CREDENTIALS) for w in d.arguments]
        if has_variable(*words):
            return False
        if words:
            hidden.add(any(HIDDEN.fullmatch(word.lstrip(">")) for word in words))
    return len(hidden) < 2


def is_forwarded(reading: Reading, setup: Setup) -> bool:
    """Whether a process announces an outside endpoint that leads back to it."""
    behind = reading.assembly.forwarded(setup.announced("ip").text, setup.port)
    return setup.instance is not None and behind == (setup.instance.unit, setup.listening_port)


def _announces_elsewhere(setup: Setup) -> bool:
    """Whether the process announces a port or an IP address on which it does not listen."""
    announced = host_of(setup.announced("ip").text)
    bound = [*map(host_of, setup.bound)]
    may_match = any(isinstance(a, str) or a.is_unspecified for a in (announced, *bound))
    return setup.port != setup.listening_port or not (may_match or announced in bound)
