"""Members agree unless a setting is declared to be per member."""

import re
from functools import reduce

import pytest
import yaml

import quorate
from quorate.checker.notes import NoteKind
from quorate.errors import Place
from quorate.families.corosync import settings as corosync
from quorate.families.etcd import settings as etcd
from quorate.families.kit.agreement import MemberSettings
from quorate.families.pacemaker.readers import sbd
from quorate.families.patroni import settings as patroni
from quorate.families.sentinel import settings as sentinel
from quorate.inputs.loading import read_inputs
from tests.families.edited import Input, example, file

pytestmark = pytest.mark.slow

REDIS, PATRONI = example("sentinel-three-hosts"), example("patroni-synchronous")
HANA, CEPH = example("pacemaker-sap-hana.crm"), example("proxmox-ceph")
[CONF] = example("corosync-three-nodes.conf").files().values()
ALTERED = PATRONI.add("db2/postgresql.auto.conf", "# It will be overwritten by the ALTER SYSTEM")
DISK = "SBD_DEVICE=/dev/disk/by-id/scsi-sbd"
WARNING, DOUBT = "members-differ", "members-conflict"


def differences(loaded):
    return [note for note in loaded.notes if note.id in {WARNING, DOUBT}]


def load(given, folder):
    [loaded] = read_inputs([given.save(folder)]).loaded
    return loaded


def with_patroni(path, **values):
    """Give each named member its value for a setting of patroni.yml."""

    def files():
        texts = PATRONI.files()
        *sections, key = path.split(".")
        for member, value in values.items():
            document = yaml.safe_load(texts[f"{member}/patroni.yml"])
            reduce(lambda own, name: own.setdefault(name, {}), sections, document)[key] = value
            texts[f"{member}/patroni.yml"] = yaml.safe_dump(document)
        return texts

    return Input(files)


def with_redis(lines, name="redis"):
    return REDIS.add(f"cache2/{name}.conf", lines)


def with_etcd(lines):
    return PATRONI.add("db2/etcd.yml", lines)


def with_sbd(lines):
    return HANA.add("*.crm", f"root@hana2:~# cat /etc/sysconfig/sbd\n{lines}")


def in_totem(lines, text=CONF):
    return text.replace("totem {", f"totem {{\n{lines}")


def copies(second):
    texts = {"node1": CONF, "node2": second, "node3": CONF}
    return Input(lambda: {f"{node}/corosync.conf": text for node, text in texts.items()})


def pasted(second):
    command = "cat /etc/corosync/corosync.conf"
    return file("terminal.txt", f"root@node1:~# {command}\n{CONF}root@node2:~# {command}\n{second}")


def hana_copy(lines):
    [text] = HANA.files().values()
    return HANA.add("hana2/corosync.conf", in_totem(lines, re.search(r"(?s)totem \{.*\}", text)[0]))


def pve_copy(lines):
    return CEPH.add("pve2/corosync.conf", in_totem(lines, CEPH.files()["corosync.conf"]))


@pytest.mark.parametrize("module", [etcd, patroni, sentinel, corosync, sbd])
def test_each_setting_of_a_table_is_compared_unless_it_is_declared(module):
    agreement, place = module.AGREEMENT, Place("file", 1)
    for pattern, _ in agreement.table.names():
        name = pattern.replace("*", "x").replace("?", "x").replace("[0-7]", "0")
        usual, changed = "/pg15/secret.so", "/pg16/hidden.so"
        members = [
            MemberSettings(member, place, {name: (text, place)})
            for member, text in {"ash": changed, "elm": usual, "oak": usual}.items()
        ]
        notes = [*agreement.notes(members)]
        assert len(notes) == agreement.is_compared(name), name
        assert not [*agreement.notes(members[1:])], name
        for note in notes:
            assert re.search(f"{re.escape(name[:30])}.* on ash .* on elm and oak", note.text)
            assert not re.search("secret|hidden", note.text)


@pytest.mark.parametrize("text", ["50", "600000", "strange"])
def test_a_harmful_value_in_a_copy_that_is_not_read_prevents_proofs(text):
    agreement, place = corosync.AGREEMENT, Place("file", 1)
    names = (pattern.replace("*", "x") for pattern, _ in agreement.table.names())
    harmful = [name for name in names if agreement.table.touched(name, text)]
    assert harmful
    for name in harmful:
        members = [MemberSettings(member, place, {}) for member in ("ash", "elm")]
        members.append(MemberSettings("oak", place, {name: (text, place)}))
        assert [note.id for note in agreement.notes(members)] == [DOUBT], name


def changed_defaults():
    """Yield each compared database setting that has a default, with inputs that set it."""
    writers = {
        etcd: lambda name, text: with_etcd(f"{name}: {text}"),
        patroni: lambda name, text: with_patroni(name, db2=yaml.safe_load(text)),
        sentinel: lambda name, text: with_redis(f"{name} {text}"),
    }
    written = "".join({**REDIS.files(), **PATRONI.files()}.values())
    opposites = {"yes": "no", "true": "false", "on": "off"}
    opposites |= {value: key for key, value in opposites.items()}
    for module, write in writers.items():
        agreement = module.AGREEMENT
        defaults = {own.name: own.value for own in agreement.table.defaults} | agreement.defaults
        for name, text in defaults.items():
            other = opposites.get(text) or re.sub(r"^(?=\d)", "1", text)
            is_absent = name.rpartition(".")[2] not in written
            has_no_section = name.startswith(("kubernetes.", "sentinel."))
            is_versioned = len(agreement.table.default_values(name)) > 1
            if (
                agreement.is_compared(name)
                and is_absent
                and other != text
                and not (has_no_section or is_versioned)
            ):
                yield pytest.param(name, write(name, text), write(name, other), id=name)


@pytest.mark.parametrize(("name", "same", "changed"), [*changed_defaults()])
def test_one_member_may_write_a_default_but_no_other_value(tmp_path, name, same, changed):
    assert not differences(quorate.load(same.save(tmp_path / "same")))
    notes = quorate.load(changed.save(tmp_path / "changed")).notes
    visible = (n for n in notes if n.kind in {NoteKind.WARNING, NoteKind.UNSUPPORTED})
    assert any(name.rpartition(".")[2][:25] in note.text for note in visible)


DIFFERENT = {
    "maxmemory": (with_redis("maxmemory 256mb"), WARNING),
    "loadmodule": (with_redis("loadmodule /opt/json.so"), WARNING),
    "failover-timeout": (
        with_redis("sentinel failover-timeout sessions 9000", "sentinel"),
        WARNING,
    ),
    "archive_mode": (ALTERED.add("db2/postgresql.auto.conf", "archive_mode = 'on'"), WARNING),
    "bin_dir": (
        with_patroni("postgresql.bin_dir", db1="/opt/pg16", db2="/usr/pgsql-15/bin"),
        DOUBT,
    ),
    "use_endpoints": (with_patroni("kubernetes.use_endpoints", db2=True), DOUBT),
    "crypto_cipher": (copies(in_totem("crypto_cipher: aes256\ncrypto_hash: sha256")), DOUBT),
    "ring0_addr": (copies(CONF.replace("ring0_addr: 192", "ring0_addr: 193", 1)), DOUBT),
    "mcastport": (copies(in_totem("interface {\nlinknumber: 0\nmcastport: 5500\n}")), DOUBT),
    "netmtu": (copies(in_totem("netmtu: 1400")), WARNING),
    "merge": (copies(in_totem("merge: 600000")), DOUBT),
    "novelty": (copies(in_totem("novelty: 1")), DOUBT),
    "config_version": (pasted(in_totem("config_version: 7")), DOUBT),
    "totem.key": (
        file("corosync.conf", CONF).add("node2/corosync.conf", in_totem("key: k")),
        DOUBT,
    ),
    "coefficient": (
        file("node1.conf", CONF).add("corosync.conf.node2", in_totem("token_coefficient: 1")),
        DOUBT,
    ),
    "join": (hana_copy("join: 70"), DOUBT),
    "consensus": (pve_copy("consensus: 9000"), DOUBT),
    "SBD_DEVICE": (HANA.add("hana2/sbd", "SBD_DEVICE=/dev/sdz"), DOUBT),
    "SBD_WATCHDOG_DEV": (with_sbd(f"{DISK}\nSBD_WATCHDOG_DEV=/dev/null"), DOUBT),
    "DEVICE": (with_sbd(""), DOUBT),
    "_DEVICE": (HANA.add("hana2/sbd", '#SBD_DEVICE=""'), DOUBT),
    "postgresql.bin_dir": (
        with_patroni("postgresql.bin_dir", db1="/usr/edb/as16", db2="/opt/pgpro/std-15"),
        DOUBT,
    ),
    "SBD_OPTS": (with_sbd(f"{DISK}\nSBD_OPTS='-n hana1'"), DOUBT),
}


@pytest.mark.parametrize("name", DIFFERENT)
def test_a_difference_names_the_setting_and_the_member(tmp_path, name):
    given, id = DIFFERENT[name]
    [note] = differences(load(given, tmp_path))
    assert (note.id, note.kind) == (id, NoteKind.WARNING)
    assert re.search(rf"{name}.* on [a-z.]+2\b", note.text)


@pytest.mark.parametrize(
    "given",
    [
        REDIS.add("*/redis.conf", "maxmemory 1gb").add("cache2/redis.conf", "maxmemory 1024MB"),
        with_redis("replica-priority 50\nclient-output-buffer-limit slave 268435456 64mb 60"),
        with_etcd("quota-backend-bytes: 2147483648\nlog-level: debug"),
        with_patroni("postgresql.bin_dir", db1="/usr/lib/postgresql/16/bin", db2="/usr/pgsql-16"),
        with_patroni("postgresql.parameters.archive_timeout", db1=60, db2="1min", db3="60s"),
        copies(in_totem("secauth: off\ncrypto_hash: none\ntoken: 3000")),
        pasted(f"{CONF}logging {{\ndebug: on\n}}"),
        with_redis("maxclients 20000"),
        with_patroni("postgresql.parameters.max_wal_size", db1="1GB", db2="4GB"),
        hana_copy("join: 50"),
        pve_copy("# A comment"),
        with_sbd(f"{DISK};\nSBD_PACEMAKER=1\nSBD_WATCHDOG_DEV=/dev/watchdog1\nSBD_OPTS='-n hana2'"),
    ],
)
def test_other_spellings_and_per_member_settings_agree(tmp_path, given):
    assert not differences(load(given, tmp_path))


@pytest.mark.parametrize(
    ("pattern", "line", "safe", "harmful"),
    [
        ("*/sentinel.conf", "sentinel parallel-syncs sessions {}", 2, 0),
        ("*/redis.conf", "client-output-buffer-limit replica {} 0 0", "1gb", "1kb"),
        ("*/redis.conf", "repl-diskless-sync-delay {}", 0, 3600),
        ("*/redis.conf", "replica-ignore-maxmemory {}", "yes", "no"),
        ("*/redis.conf", "maxmemory-clients {}", "5%", "1kb"),
        ("*/sentinel.conf", "sentinel current-epoch {}", 7, 2**63 - 1),
        ("*/sentinel.conf", "sentinel current-epoch 7\nsentinel leader-epoch sessions {}", 7, 999),
        ("*/etcd.yml", "max-txn-ops: {}", 1024, 0),
        ("*/etcd.yml", "max-concurrent-streams: {}", 1000, 1),
        ("*/etcd.yml", "tls-max-version: TLS1.2\ntls-min-version: {}", "TLS1.2", "TLS1.3"),
        ("*/patroni.yml", "watchdog:\n  mode: required\n  device: /dev/{}", "watchdog0", "null"),
        ("db2/postgresql.auto.conf", "wal_receiver_status_interval = {}", "1s", 0),
        ("db2/postgresql.auto.conf", "wal_receiver_timeout = {}", "30s", 30),
        ("db2/postgresql.auto.conf", "max_standby_streaming_delay = {}", "30s", -1),
        ("db2/postgresql.auto.conf", "max_standby_archive_delay = {}", "1h", -1),
    ],
)
def test_a_value_that_can_stop_replication_is_doubted(tmp_path, pattern, line, safe, harmful):
    cluster = REDIS if re.search("redis|sentinel", pattern) else ALTERED
    for folder, value in {"safe": safe, "harmful": harmful}.items():
        path = cluster.add(pattern, line.format(value)).save(tmp_path / folder)
        assert bool(quorate.load(path).config.unmodelled) == (value == harmful)


@pytest.mark.parametrize(("needed", "id"), [(1, "chained-replica"), (0, "no-member")])
def test_a_chained_replica_is_a_defect_if_the_master_needs_it(tmp_path, needed, id):
    chain = REDIS.add("cache3/redis.conf", "replicaof cache2 6379")
    loaded = load(chain.add("*/redis.conf", f"min-replicas-to-write {needed}"), tmp_path)
    [note] = (note for note in loaded.notes if "cache3 follows the replica cache2" in note.text)
    assert note.id == id


def test_copies_that_are_named_one_by_one_are_one_cluster(tmp_path):
    folder = copies(in_totem("token: 5000")).save(tmp_path)
    [loaded] = read_inputs(sorted(folder.glob("*/corosync.conf"))).loaded
    assert [note.id for note in differences(loaded)] == [DOUBT]


@pytest.mark.parametrize(
    ("folders", "clusters"),
    [("host1 host2", 1), ("sosreport-a sosreport-b", 1), ("prod staging", 2), ("site1 site2", 2)],
)
def test_only_the_folders_of_machines_are_joined(tmp_path, folders, clusters):
    texts = zip(folders.split(), (CONF, in_totem("token: 5000")), strict=True)
    files = {f"{folder}/corosync.conf": text for folder, text in texts}
    assert len(read_inputs([Input(lambda: files).save(tmp_path)]).loaded) == clusters


@pytest.mark.parametrize(
    ("key", "path", "is_version"),
    [("data", "/pgsql/{}/data", True), ("data", "/data/pg{}", False), ("bin", "/db/{}/bin", True)],
)
def test_a_likely_version_in_a_path_is_unknown(tmp_path, key, path, is_version):
    given = with_patroni(f"postgresql.{key}_dir", db1=path.format(15), db2=path.format(16))
    doubts = load(given.without("*list*"), tmp_path).doubts
    assert any(d.prevents_proof and "major version" in d.note.text for d in doubts) == is_version


def test_a_shared_client_url_identifies_no_host(tmp_path):
    given = PATRONI.sub(
        r"(?m)^((?:advertise-client-urls|\w+, started).*:2379)", r"\1,http://lb:2379"
    )
    assert load(given, tmp_path).config.names == ("db1", "db2", "db3")
