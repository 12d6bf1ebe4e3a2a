"""Checks that each etcd member starts, and that its peers and clients can connect (E8, E10)."""

import re
from collections.abc import Sequence
from itertools import combinations

from quorate.checker.notes import NoteKind
from quorate.families.deployment.hosts import remote
from quorate.families.deployment.reading import ALL, SURVIVAL, Reading
from quorate.families.deployment.values import Value, commonest_first, port_of
from quorate.families.etcd.config import LONGEST_ELECTION_MS
from quorate.families.etcd.readers.options import Setup
from quorate.families.etcd.readers.outputs import Listed
from quorate.families.kit.machines import host_of, is_mistyped_host, same_machine
from quorate.families.kit.runs import named
from quorate.families.kit.timers import Duration, Inequality

_LONGEST_ELECTION = Duration("the maximum", LONGEST_ELECTION_MS / 1000)
_LIMITS = (
    ("quota-backend-bytes", "database", 20480, 2 * 2**30),
    ("max-request-bytes", "largest request", 16, 3 * 2**19),
)
"""Each option with what it limits, a value at which every write fails, and its default (E10)."""
_RESTRICTIONS = re.compile(r".*(crl-file|allowed-.*)|cipher-suites|tls-max-version")


def are_local(urls: Sequence[str]) -> bool:
    return bool(urls) and all(re.search(r"(?i)//(localhost|127\.|\[::1\])", url) for url in urls)


def is_secure(url: str) -> bool:
    return url.startswith("https:")


def check_listeners(reading: Reading, setup: Setup, row: Listed, members: Sequence[Listed]) -> None:
    name, options = named([row.name]), setup.options
    _check_limits(reading, setup)
    _check_conflicts(reading, setup)
    _check_ports(reading, setup)
    _check_timers(reading, setup)
    if not row.id:
        _check_name(reading, setup)
        _check_peer_address(reading, setup, row)
    if not (setup.is_complete and members[1:] and remote(row.urls)):
        return
    if "0.0.0.0" in {str(host_of(url)) for url in setup.urls("advertise-client-urls")}:
        what = "no client uses the addresses that etcd advertises"
        reading.condition(SURVIVAL, f"{what} (replace 0.0.0.0 in advertise-client-urls)")
    sides = (
        ("listen-peer-urls", "initial-advertise-peer-urls", row.urls[:1]),
        ("listen-client-urls", "advertise-client-urls", ()),
    )
    for listen, advertise, listed in sides:
        if options[listen].problem or options[advertise].problem:
            continue
        if local := [key for key in (listen, advertise) if are_local(setup.urls(key))]:
            reason = (
                f"other hosts cannot reach {name}: {local[0]} is localhost, which is the default"
            )
            # Clients may use only the member on their own host, but peers cannot.
            is_certain = local[0] == "listen-peer-urls" and setup.is_certain(listen)
            remedy = "set it to the host's address"
            reading.obstacle(
                options[local[0]].place, reason, remedy, id="cannot-connect", is_certain=is_certain
            )
        elif any(map(is_mistyped_host, setup.urls(advertise))):
            reason = f"{advertise} has a host that is neither an IP address nor a name; correct it"
            reading.unknown(SURVIVAL, options[advertise].place, reason)
        else:
            taken = [url for member in members if member != row for url in member.urls]
            for advertised in filter(None, (setup.urls(advertise), listed)):
                check_reachable(reading, name, listen, options[listen], advertised, taken=taken)


def check_reachable(
    reading: Reading,
    name: str,
    key: str,
    listen: Value,
    advertised: Sequence[str],
    *,
    taken: Sequence[str],
) -> None:
    """Compare the addresses in the setting `key` with those that a member tells others.

    `taken` has the addresses that the members of the cluster advertise.
    """
    if any("$" in url or not port_of(url) for url in (listen.text, *advertised)):
        return
    own = [url.strip() for url in listen.text.split(",") if not are_local([url])]
    pairs = [(a, b) for a in own for b in advertised if is_secure(a) == is_secure(b)]
    for one, other in pairs:
        hosts = [host_of(address) for address in remote([one, other])]
        may_be_same = len(hosts) < 2 or any(isinstance(host, str) for host in hosts)
        if may_be_same and (port_of(one) or port_of(listen.text)) == port_of(other):
            return
    if not pairs or any(len(remote(pair)) < 2 for pair in pairs):
        reason = f"{name} advertises a port or protocol that is not in its {key}"
        # A container may publish another port, and PostgreSQL may be behind a connection pooler.
        is_direct = bool({*remote(own)} & {*remote(advertised)}) and key != "postgresql.listen"
        reading.obstacle(
            listen.place, reason, "make them agree", id="cannot-connect", is_certain=is_direct
        )
    elif {*remote(own)} & {*remote(taken)} - {*remote(advertised)}:
        reason = f"the {key} of {name} has another member's address; use the host's own address"
        reading.unknown(SURVIVAL, listen.place, reason)
    else:
        reading.condition(SURVIVAL, f"the advertised addresses are forwarded to {key}")


def check_certificates(reading: Reading, setups: Sequence[Setup], *, has_run: bool) -> None:
    """Check the TLS options of members that no health report vouches for."""
    for prefix, listen in (("peer-", "listen-peer-urls"), ("", "listen-client-urls")):
        keys = (f"{prefix}cert-file", f"{prefix}key-file")
        for setup in (s for s in setups if any(map(is_secure, s.urls(listen)))):
            automatic = setup.options[f"{prefix}auto-tls"]
            if all(setup.options[key].text for key in keys) or automatic.data or automatic.problem:
                continue
            # Excerpts, and the exports of earlier releases, leave out all TLS options.
            if has_run and not any(s.options[key].text for s in setups for key in keys):
                reading.condition(SURVIVAL, "etcd has TLS certificates that the files do not show")
            else:
                reason = f"etcd cannot serve https without {keys[0]} and {keys[1]}"
                is_certain = any(setup.options[key] or setup.is_certain(key) for key in keys)
                reading.obstacle(
                    setup.options[listen].place,
                    reason,
                    "set both",
                    id="cannot-start",
                    is_certain=is_certain,
                )
    secure = [s for s in setups if any(map(is_secure, s.urls("listen-peer-urls")))]
    if any(s.is_on("peer-client-cert-auth") and s.options["peer-cert-file"] for s in secure):
        for setup in (s for s in setups if s.is_complete):
            if not setup.options["peer-cert-file"].text:
                reason = "an etcd member has no peer-cert-file, but its peers require a certificate"
                reading.obstacle(
                    setup.options.place,
                    reason,
                    "give it one",
                    id="cannot-connect",
                    is_certain=setup.is_certain("peer-cert-file"),
                )
    given = [name for s in secure for name, value in s.options.entries.items() if value.data]
    lacks_authority = 0 < given.count("peer-trusted-ca-file") < len(secure)
    if secure and (not has_run or lacks_authority or any(map(_RESTRICTIONS.fullmatch, given))):
        reading.condition(SURVIVAL, "the etcd members accept each other's TLS certificates")


def _check_conflicts(reading: Reading, setup: Setup) -> None:
    """Check for options that are valid alone, but keep etcd from starting together."""
    options = setup.options
    names = [entry.partition("=")[0] for entry in options["initial-cluster"].text.split(",")]
    if (name := options["name"].text) and name not in names and name in map(str.strip, names):
        reason = (
            "a space in initial-cluster becomes part of a name, so that member's first start fails"
        )
        reading.defect(
            options["initial-cluster"].place, reason, "remove the spaces", id="cannot-start"
        )
    for key in ("discovery", "discovery-srv"):
        if "." in options[key].text and options["initial-cluster"].text:
            reason = f"etcd does not start with both {key} and initial-cluster"
            reading.obstacle(
                options[key].place,
                reason,
                "remove one of them",
                id="cannot-start",
                is_certain=options[key].is_literal and options["initial-cluster"].is_literal,
            )


def _check_name(reading: Reading, setup: Setup) -> None:
    """Check that a member without a name finds itself at its first start (E18)."""
    names = [member.name for member in setup.first_members]
    if setup.is_complete and names and "default" not in names and not setup.options["name"].text:
        reading.obstacle(
            setup.options["initial-cluster"].place,
            "this etcd member has no name, so its first start fails",
            "set name to its name in initial-cluster",
            id="cannot-start",
            is_certain=setup.kind == "etcd yaml",
        )


def _check_peer_address(reading: Reading, setup: Setup, row: Listed) -> None:
    """Check that a founding member advertises its address in initial-cluster (E18)."""
    key, state = "initial-advertise-peer-urls", "initial-cluster-state"
    if not setup.options[key].text or setup.values(state) != ["new"]:
        return
    advertised, listed = ({*map(host_of, urls)} for urls in (setup.urls(key), row.urls))
    # An invalid value has its advertised note, and may include a password from the next line.
    is_invalid = setup.options[key].problem or setup.options["initial-cluster"].problem
    if is_invalid or not setup.first_members or advertised == listed:
        return
    # etcd resolves names before it compares, but no name resolves to the wildcard.
    has_names = any(isinstance(host, str) for host in advertised | listed)
    if not has_names or "0.0.0.0" in map(str, advertised - listed):
        reading.obstacle(
            setup.options[key].place,
            f"{key} differs from the member's entry in initial-cluster, so its first start fails",
            "make them agree",
            id="cannot-start",
            is_certain=all(map(setup.is_certain, (key, "initial-cluster", state))),
        )
    elif others := [a for a in remote(setup.urls(key)) if not _is_among(a, remote(row.urls))]:
        what = f"{named(others)} ({key}) and {named(remote(row.urls))} (initial-cluster)"
        reading.condition(SURVIVAL, f"{what} resolve to the same address")


def _is_among(address: str, known: Sequence[str]) -> bool:
    return not known or any(same_machine(address, other) for other in known)


def check_founders(reading: Reading, setups: Sequence[Setup], *, has_run: bool) -> list[Setup]:
    """Report and return the members whose name or token does not fit a new cluster (E18)."""
    state, token, faulty = "initial-cluster-state", "initial-cluster-token", []

    def report(setup: Setup, key: str, problem: str, remedy: str, id: str) -> None:
        faulty.append(setup)
        place = (setup.options[key] or setup.options).place
        if has_run:
            text = f"{problem} if the cluster is rebuilt from these files; {remedy}"
            reading.note(NoteKind.WARNING, place, text, id="first-start")
        else:
            is_certain = all(map(setup.is_certain, (key, "initial-cluster", state)))
            reading.obstacle(place, problem, remedy, id=id, is_certain=is_certain, claims=ALL)

    founders = [
        s for s in setups if s.is_complete and s.first_members and s.values(state) == ["new"]
    ]
    for setup in founders:
        name, names = setup.options["name"], [member.name for member in setup.first_members]
        if name.text and name.is_literal and name.text not in names:
            problem = (
                f"the name {named([name.text])} is not in initial-cluster, so this member "
                "cannot start"
            )
            report(setup, "name", problem, "make them agree", "cannot-start")
    known = [
        s for s in founders if s.is_certain(token) and s.first_members == founders[0].first_members
    ]
    known = commonest_first(known, lambda setup: str(setup.values(token)))
    for setup in (s for s in known if s.values(token) != known[0].values(token)):
        problem = f"{token} differs from another member's, so the two reject each other"
        report(setup, token, problem, "use one token for all members", "cannot-connect")
    return faulty


def share_socket(one: str, other: str) -> bool:
    """Whether two listeners on one host compete for the same address and port."""
    hosts = {str(host_of(address)) for address in (one, other)}
    overlap = len(hosts) == 1 or not hosts.isdisjoint({"0.0.0.0", "::", "*", ""})
    return overlap and port_of(one) == port_of(other) not in {"", "0"}


def _check_ports(reading: Reading, setup: Setup) -> None:
    """Check that etcd can open all its listeners (E18)."""
    options = setup.options
    keys = ("listen-peer-urls", "listen-client-urls", "listen-metrics-urls")
    known = [k for k in keys if (options[k] or setup.is_complete) and not options[k].problem]
    urls = [(key, url) for key in known for url in setup.urls(key) if url.startswith("http")]
    for (first, one), (key, other) in combinations(urls, 2):
        # etcd opens an address only once if an option repeats it.
        if not share_socket(one, other) or (first == key and host_of(one) == host_of(other)):
            continue
        reason = f"etcd does not start unless {key} has a port of its own"
        remedy = f"use a port that is not in {first}"
        if first == key:
            reason = f"etcd does not start if {key} has a wildcard and another address on one port"
            remedy = "remove one of them"
        if may_share := setup.may_share_ports:
            reason = f"{key} overlaps with another listener, which needs socket-reuse-port"
            remedy = "give each listener its own address or port"
        is_certain = setup.is_certain(first) and setup.is_certain(key) and not may_share
        place = (options[key] or options[first]).place
        reading.obstacle(place, reason, remedy, id="cannot-start", is_certain=is_certain)
        return


def _check_limits(reading: Reading, setup: Setup) -> None:
    oldest, newest = setup.options["tls-min-version"], setup.options["tls-max-version"]
    if oldest.data == "TLS1.3" and (newest.data == "TLS1.2" or setup.options["cipher-suites"].data):
        reason = "etcd rejects tls-min-version TLS1.3 with cipher-suites or a lower maximum version"
        reading.unknown(SURVIVAL, oldest.place, f"{reason}; remove one of these options")  # E21
    for key, what, too_small, default in _LIMITS:
        if 0 < (limit := number(setup, key)) <= too_small:
            reason = f"{key} is so low that etcd refuses every write"
            remedy = "raise it, or remove it to use the default"
            reading.defect(setup.options[key].place, reason, remedy, id="cannot-start")
        elif 0 < limit < default:
            reading.condition(SURVIVAL, f"etcd's {what} stays below {limit:,} bytes ({key})")


def number(setup: Setup, option: str) -> int:
    """Return the value of a numeric option, or 0 if it is invalid or a template."""
    value = setup.values(option)[0]
    return value if isinstance(value, int) and not setup.options[option].problem else 0


def _check_timers(reading: Reading, setup: Setup) -> None:
    """Apply the rules without which etcd refuses to start (E10)."""
    keys = ("election-timeout", "heartbeat-interval")
    election, heartbeat = (number(setup, key) / 1000 for key in keys)
    given = [setup.options[key] for key in keys if setup.options[key]]
    timeout = Duration("election-timeout", election)
    heartbeats = Duration("5 x heartbeat-interval", 5 * heartbeat, f"5 x {heartbeat:g}")
    for pair in ((heartbeats, timeout), (timeout, _LONGEST_ELECTION)):
        if election and not (rule := Inequality(*pair, may_be_equal=True)).holds:
            reason = (
                "etcd starts only with an election-timeout between 5 heartbeats and 50 s, but "
                f"{rule.violation}"
            )
            reading.obstacle(
                given[0].place,
                reason,
                "change election-timeout",
                id="cannot-start",
                is_certain=all(map(setup.is_certain, keys)),
            )
