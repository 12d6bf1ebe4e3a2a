"""Invalid values, certain defects and unhealthy statuses of etcd and Patroni, with sound twins."""

import pytest

from benchmarks.databases import member_list, patroni_files
from tests.families.databases.inputs import added, conditions, listing, notes, swapped, unknown
from tests.families.databases.test_patroni_settings import RULE, changed, parameter
from tests.oracles.database_files import ETCD, PATRONI

REJECTED, FALLBACK = "rejected-value", "fallback-value"
CLIENTS = "listen-client-urls: http://192.0.2.12:2379,http://"


def etcd(line):
    return added(ETCD, line, "cp2/etcd.yml")


def flag(text):
    return {
        "members.txt": member_list(3),
        "h1/etcd.service": f"ExecStart=/bin/etcd --name h1 {text}",
    }


def local(line):
    return added(PATRONI, line, "db2/patroni.yml")


def shared(line):
    return added(PATRONI, line, "show-config.yml")


def variable(line):
    return PATRONI | {"db2/patroni.env": f"PATRONI_{line}"}


def api_port(port):
    return swapped(PATRONI, "8008", port, "db2/patroni.yml")


def network(address):
    return changed(RULE, f"{RULE}\n    - host all all {address} md5")


def altered(line):
    return PATRONI | {"db2/postgresql.auto.conf": f"fsync = on\n{line}"}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("form", "start", "bad", "good", "note_id"),
    [
        (etcd, "quota-backend-bytes: ", "8GB", "8589934592", REJECTED),
        (etcd, "quota-backend-bytes: ", "8e9", "8.589934592e+09", REJECTED),
        (shared, "ttl: ", "3e1", "3.0e+1", REJECTED),
        (etcd, "election-timeout: ", "0o1758", "0o1750", REJECTED),
        (etcd, "quota-backend-bytes: ", "'8e+9'", "8e+9", REJECTED),
        (etcd, "initial-cluster-state: ", "New", "new", REJECTED),
        (etcd, "listen-peer-urls: ", "192.0.2.12:2380", "http://0.0.0.0:2380", REJECTED),
        (etcd, "listen-peer-urls: http://", "cp2:2380", "[::]:2380", REJECTED),
        (etcd, "advertise-client-urls: http://cp2:2379", "/", "", REJECTED),
        (etcd, "heartbeat-interval: 500\nelection-timeout: ", "5s", "5000", REJECTED),
        (etcd, "election-timeout: ", "'2000'", "2000", REJECTED),
        (etcd, "auto-compaction-retention: ", "1", "'1'", REJECTED),
        (etcd, "force-new-cluster: ", "flase", "n", REJECTED),
        (etcd, "election-timeout: ", "400", "500", "cannot-start"),
        (
            etcd,
            "initial-cluster: cp1=http://cp1:1,",
            " cp2=http://cp2:1",
            "cp2=http://cp2:1",
            "cannot-start",
        ),
        (etcd, "listen-client-urls: http://0.0.0.0:", "237900", "2379", REJECTED),
        (etcd, CLIENTS, "192.0.2.12:2380", "127.0.0.1:2380", "cannot-start"),
        (etcd, CLIENTS, "0.0.0.0:2379", "192.0.2.12:2379", "cannot-start"),
        (flag, "--election-timeout=", "", "1000 --cipher-suites=", "cannot-start"),
        (variable, "RESTAPI_LISTEN=192.0.", ".2.12:8008", "2.12:8008", "cannot-start"),
        (variable, "RESTAPI_CONNECT_ADDRESS=192.0.2.", "2.12:8008", "12:8008", "cannot-connect"),
        (api_port, "", "5432", "8009", "cannot-start"),
        (network, "", "10.0.0.0/33", "fd00::/33", "cannot-start"),
        (shared, "ttl:", "", " 30", REJECTED),
        (flag, "--enable-v2=", "yes", "1", REJECTED),
        (flag, "--initial-cluster-state=", "old", "${STATE}", REJECTED),
        (flag, "--enable-v2", " true", "=true", "cannot-start"),
        (variable, "RESTAPI_LISTEN=0.0.0.0", "", ":8008", REJECTED),
        (variable, "RESTAPI_CONNECT_ADDRESS=", "http://db2:8008", "db2:8008", REJECTED),
        (variable, "RESTAPI_CONNECT_ADDRESS=", "127.0.0.1:8008", "${IP}:8008", "cannot-connect"),
        (variable, "RESTAPI_CONNECT_ADDRESS=192.0.2.12", "", ":8008", "cannot-connect"),
        (variable, "ETCD3_HOSTS=", "http://db2:2379", "['db1:2379', 'db2:2379']", REJECTED),
        (variable, "ETCD3_PROTOCOL=", "tls", "http", REJECTED),
        (variable, "ETCD3_PROTOCOL=", "https", "HTTP", "cannot-connect"),
        (variable, "REPLICATION_SSLMODE=", "VERIFY_FULL", "prefer", REJECTED),
        (variable, "REPLICATION_PASSWORD=", "other", "change-me-too", "cannot-connect"),
        (local, "watchdog:\n  mode: ", "requierd", "off", FALLBACK),
        (local, "watchdog:\n  safety_margin: ", "'5'", "5", REJECTED),
        (shared, "ttl: ", "30s", "'30'", REJECTED),
        (shared, "failsafe_mode: ", "enabled", "'Off'", FALLBACK),
        (shared, "maximum_lag_on_failover: ", "16MB", "16777216", FALLBACK),
        (parameter, "synchronous_commit: ", "remote-apply", "REMOTE_APPLY", FALLBACK),
        (altered, "synchronous_commit = ", "remote-apply", "yes", REJECTED),
        (altered, "wal_sender_timeout = ", "1m", "1min", REJECTED),
    ],
)
def test_a_mistake_gets_one_note_with_its_line(load, *, form, start, bad, good, note_id):
    loaded = load(form(start + bad))
    # Only one member is changed, so a valid value may differ from the other members' values.
    assert {note.id for note in loaded.notes if note.place == loaded.notes[0].place} == {note_id}
    assert {*notes(loaded)} <= {note_id, "members-differ"}
    assert loaded.notes[0].place.line
    assert bool(loaded.defects) is (note_id != FALLBACK)
    assert {*notes(load(form(start + good)))} <= {"members-differ"}


def test_the_model_uses_patronis_fallbacks(load):
    lines = "watchdog: {mode: requierd}\ntags: {nofailover: 'false'}"
    member = load(added(patroni_files(), lines, "h1/patroni.yml")).config.members[0]
    assert (member.safety_margin, member.automatic_margin, member.nofailover) == (None, None, True)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("certain", "uncertain"),
    [
        (swapped(PATRONI, "data_dir", "datadir"), swapped(PATRONI, "data_dir", "#")),
        (
            changed(RULE, "host all all all trust"),
            changed("host replication", "hostssl replication"),
        ),
        (changed("11:2379", "11:2380"), changed("11:2379", "11:2390")),
        (changed("change-me-too", "other"), changed("change-me-too", "${PASSWORD}")),
    ],
)
def test_only_a_certain_defect_fails(load, certain, uncertain):
    assert load(certain).defects
    assert unknown(loaded := load(uncertain))
    assert not loaded.defects


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("etcd-1.env", "ETCD_NAME=h1\nETCD_CIPHER_SUITES=TLS_AES_128_GCM_SHA256,"),
        ("etcd-1.yml", 'initial-cluster: ">-"\ncipher-suites: "["\nelection-timeout: "1000"\n'),
    ],
)
def test_what_the_export_script_quotes_or_truncates_is_no_defect(load, name, text):
    assert not load({"members.txt": member_list(3), f"h1/{name}": text}).defects


def test_only_an_export_may_quote_its_numbers(load):
    text = 'name: "h1"\ninitial-cluster: "h1=http://h1:2380"\nelection-timeout: "1000"\n'
    assert load({"members.txt": member_list(3), "h1/etcd.yml": text}).defects


def test_a_member_needs_its_name_for_the_first_start(load):
    files = swapped(ETCD, "name: cp2", "", "cp2/etcd.yml")
    assert not load(files).defects
    (defect,) = load({name: files[name] for name in files if name.endswith(".yml")}).defects
    assert "has no name" in defect.text


@pytest.mark.parametrize("version", ["3.3", "3.4", ""])
def test_a_flag_conflicts_with_its_variable_since_3_4(load, version):
    shown = {"h1/version.txt": f"etcd Version: {version}.1"} if version else {}
    loaded = load(flag("\nEnvironment=ETCD_NAME=h1") | shown)
    assert bool(loaded.defects) is (version == "3.4")
    assert version or "ETCD_NAME" in unknown(loaded)


@pytest.mark.parametrize("start", ["exec", "unset ETCD_NAME; exec", "env -u ETCD_NAME"])
def test_a_start_command_may_unset_a_conflicting_variable(load, start):
    text = f"""services:
  e1:
    image: quay.io/coreos/etcd:v3.5.9
    command: [sh, -c, '{start} etcd --name e1']
    environment: [ETCD_NAME=e1]
"""
    assert bool(load({"compose.yml": text}).defects) is (start == "exec")


def test_an_unhealthy_cluster_needs_the_endpoint_that_failed(load):
    report = "192.0.2.11:2379 is healthy: successfully committed proposal\nError: unhealthy cluster"
    assert "unhealthy cluster" in unknown(load(ETCD | {"health.txt": report}))


def test_the_replica_methods_may_be_a_mapping(load):
    methods = "create_replica_methods: {basebackup: {checkpoint: fast}}"
    assert not load(swapped(PATRONI, "data_dir", f"{methods}\n  data_dir")).notes


def test_a_value_that_is_overridden_is_no_defect(load):
    base = {"db2/postgresql.base.conf": "synchronous_commit = always"}
    assert load(PATRONI | base).defects
    assert not load(parameter("synchronous_commit: on") | base).defects


@pytest.mark.parametrize(
    ("first", "state"), [("Replica", "streaming"), ("Leader", "start failed"), ("Leader", "new")]
)
def test_patronictl_list_must_show_health(load, first, state):
    files = patroni_files() | listing(first, "Replica", "Replica", state=state)
    assert [doubt.note.id for doubt in load(files).doubts if doubt.prevents_proof] == [
        "members-down"
    ]


@pytest.mark.parametrize(
    ("title", "first", "is_healthy"),
    [("IS LEADER", "true", True), ("IS LEADER", "false", False), ("TOOK", "true", False)],
)
def test_an_endpoint_table_must_show_health(load, title, first, is_healthy):
    rows = "".join(
        f"| h{n}:2379 | {cell} |\n" for n, cell in enumerate((first, "false", "false"), 1)
    )
    files = {"members.txt": member_list(3), "status.txt": f"+-+\n| ENDPOINT | {title} |\n{rows}+-+"}
    assert bool(unknown(load(files))) is not is_healthy


def test_a_replica_with_unknown_lag_is_not_streaming(load):
    files = patroni_files(2) | listing("Leader", "Replica", state="running", lag="unknown")
    assert "not running on h2" in notes(load(files))["members-down"]


def test_an_unstarted_member_can_be_started(load):
    loaded = load(
        {"members.txt": f"{member_list(2)}{3:016x}, unstarted, , http://h3:2380, , false"}
    )
    sizes = [len(edit.config.programs["etcd"]) for edit in loaded.family.edits(loaded.config)]
    assert sizes == [3, 2]


def test_an_export_may_have_left_out_socket_reuse_port(load):
    files = etcd(f"{CLIENTS}0.0.0.0:2379")
    loaded = load({name.replace("etcd.yml", "etcd-1.yml"): text for name, text in files.items()})
    assert not loaded.defects
    assert "socket-reuse-port" in unknown(loaded)


@pytest.mark.parametrize("key", ["quota-backend-bytes", "max-request-bytes"])
def test_a_limit_below_the_default_is_a_condition(load, key):
    assert f"below 40,000 bytes ({key})" in conditions(load(etcd(f"{key}: 40000")))
    assert key not in conditions(load(etcd(f"{key}: {2**31}")))
