"""Reports quote the line of a failure, but only if they know every word in it."""

import os
import re
from dataclasses import replace
from functools import cache
from pathlib import Path

import pytest

import quorate
from quorate.checker.installed import families
from quorate.errors import Place
from quorate.report.excerpts import Vocabulary, excerpt
from tests.families.edited import FAMILIES, file

EXAMPLES = {
    "windows": "failover-cluster-instance.toml",
    "corosync": "corosync-qdevice.conf",
    "pacemaker": "pacemaker-drbd.crm",
    "proxmox": "proxmox-pair",
    "etcd": "etcd-kubernetes.yaml",
    "patroni": "patroni-synchronous",
    "sentinel": "sentinel-three-hosts",
}
SECRETS = ("hunter2", "31415926", "db1")
"""A password may be a word, a number, or a name that the cluster uses too."""


@cache
def vocabulary(*names):
    paths = (FAMILIES / name / "examples" / EXAMPLES[name] for name in names or EXAMPLES)
    known = Vocabulary.of(*map(quorate.load, paths))
    return replace(known, values=known.values | {"a", "p", "köln", "east", "hv1"})


def _quoted(folder: Path, text: str, line: int, encoding: str = "utf-8") -> list[str]:
    (folder / "input").write_bytes(text.encode(encoding))
    return excerpt(Place(str(folder / "input"), line), vocabulary())


@pytest.mark.slow
@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "utf-16-be", "cp1252"])
def test_a_line_is_numbered_and_underlined(tmp_path: Path, encoding: str) -> None:
    lines = _quoted(tmp_path, '\tsite = "Köln"  # ask Kim\r\nvotes = 1\r\n', 1, encoding)
    assert lines == ['  1 | site = "Köln"', "    | ^^^^^^^^^^^^^"]


@pytest.mark.slow
@pytest.mark.parametrize(
    "text",
    [
        "hunter2",
        "*:5432:*:replicator:hunter2",
        "pre_promote: /usr/local/bin/fence 192.0.2.9 ADMIN hunter2",
        "command: redis-server --appendonly yes -a hunter2",
        "requirepass hunter2",
        "masterauth hunter2",
        "sentinel auth-pass main hunter2",
        "user app on >hunter2 ~* +@all",
        "url: postgres://app:hunter2@db1/app",
        "url: https://example.org/witness?code=hunter2",
        "primitive p stonith:fence_apc \\\n  params ip=192.0.2.1 community=hunter2",
        "pcs stonith create p fence_own magic=hunter2",
        '<nvpair id="a" name="passwd" value="hunter2"/>',
        '<nvpair name="passwd"\nvalue="hunter2"/>',
        "<a><b>hunter2</b></a>",
        '{"ttl":30,"magic":"hunter2"}',
        "environment: [TTL=30, MAGIC=hunter2]",
        "- REDIS_PASSWORD=hunter2",
        "- name: DB_PW\n  value: hunter2",
        "- value: hunter2\n  name: DB_PASSWORD",
        "- --requirepass\n\n# from the vault\n- hunter2",
        '"--requirepass",\n"hunter2", "--appendonly"',
        "password: >\n  one line\n  and hunter2",
        "passwords:\n- one\n- two\n- hunter2",
        "redis-server --requirepass \\\nhunter2 --appendonly no",
        "command: redis-cli -a hunter2 ping",
        "command: mysql -phunter2",
        "appendonly no  # hunter2",
        "Set-ClusterQuorum -CloudWitness -AccessKey hunter2",
        "blob: hunter2AbCdEfGhIjKlMnOpQrStUvWxYz==",
        pytest.param("ttl " + "hunter2 " * 100_000, id="huge"),
    ],
)
def test_a_secret_is_never_quoted(tmp_path: Path, text: str) -> None:
    line = text.partition("hunter2")[0].count("\n") + 1
    for secret in SECRETS:
        assert secret not in "".join(_quoted(tmp_path, text.replace("hunter2", secret), line))


@pytest.mark.parametrize(
    "line",
    [
        "appendonly no",
        "pcs property set maintenance-mode=true",
        "synchronous_mode: false",
        '{ name = "HV1", site = "East" },',
        'depends_on = "[SQL Network Name] and [Data disk]"',
        'storage = [{ name = "Data disk", sites = ["East"] }]',
        'virtual_disks = [{ name = "A", resiliency = "two-way-mirror", fault_domain = "site" }]',
        'risks = [{ name = "PDU", nodes = ["A"], witness = true }]',
        'params ip=192.0.2.100 pcmk_host_map="db1:1;db2:2" pcmk_delay_base="db1:90s"',
        '<nvpair id="option-7b" name="maintenance-mode" value="true"/>',
        "- PATRONI_TTL=30",
        "ring1_addr: 192.0.2.1",
        "cache1:",
    ],
)
def test_a_setting_beside_a_secret_is_quoted(tmp_path: Path, line: str) -> None:
    assert _quoted(tmp_path, f"requirepass hunter2\n{line}\n", 2)[0] == f"  2 | {line}"


def test_a_long_line_is_quoted_from_its_key_unless_any_part_is_unknown(tmp_path):
    place = Place(str(tmp_path / "input"), 1, "roles[0].resources[1].depends_on")
    line = f'{{ name = "{"SQL " * 50}", type = "File Server", depends_on = "[Data disk]" }},'
    (tmp_path / "input").write_text(line, "utf-8")
    assert excerpt(place, vocabulary())[0] == '  1 | ... depends_on = "[Data disk]" },'
    (tmp_path / "input").write_text(line.replace("name", "password"), "utf-8")
    assert not excerpt(place, vocabulary())


def test_invisible_characters_are_escaped(tmp_path: Path) -> None:
    assert _quoted(tmp_path, "site \x07\u202e", 1)[0] == r"  1 | site \x07\u202e"


def test_only_existing_lines_of_regular_files_are_quoted(tmp_path: Path) -> None:
    assert not _quoted(tmp_path, "one line", 2)
    if hasattr(os, "mkfifo"):
        os.mkfifo(tmp_path / "pipe")
    for name in ("pipe", "missing", ""):
        assert not excerpt(Place(str(tmp_path / name), 1), vocabulary())


@pytest.mark.parametrize(
    "command",
    [
        "pcs host auth a b -u hacluster -p hunter2",
        "echo hunter2 | passwd --stdin hacluster",
        "pcs stonith create p fence_ipmilan pcmk_host_list=a password=hunter2",
        "pcs stonith create p fence_own \\\n  magic=hunter2",
        "pcs stonith update p magic=hunter2",
        "pcs -f cib.xml resource create db ocf:own:db magic=hunter2",
        "crm configure primitive p stonith:external/own params magic=hunter2",
        "crm configure primitive db ocf:own:db params \\\nmagic=hunter2",
        "crm resource param p set passwd hunter2",
        "$x = ConvertTo-SecureString 'hunter2' -AsPlainText -Force",
        "Set-ClusterQuorum -CloudWitness -AccessKey `\n  'hunter2' -AccountName a",
        "Set-ClusterQuorum -FileShareWitness $share -Credential (Get-Own a hunter2)",
        "net use W: $share hunter2; Set-ClusterQuorum -FileShareWitness $share",
        "command: start.sh hunter2",
        'command: ["start.sh", "hunter2"]',
        "command: >\n  start.sh\n  hunter2 --appendonly no",
        "command:\n- start.sh\n- first\n- hunter2",
        "entrypoint: start.sh hunter2",
        "args:\n- first\n- hunter2",
        "healthcheck:\n  test: ping.sh hunter2",
    ],
)
def test_a_command_that_may_hold_a_password_is_withheld(tmp_path: Path, command: str) -> None:
    last_line = Place(str(tmp_path / "input"), command.count("\n") + 1)
    for secret in SECRETS:
        (tmp_path / "input").write_text(command.replace("hunter2", secret), "utf-8")
        assert excerpt(last_line, vocabulary(), withheld=["withheld"]) == ["withheld"]


@pytest.mark.slow
@pytest.mark.parametrize("family", EXAMPLES)
def test_no_quotable_word_is_the_name_of_a_secret(family):
    assert families()[family].quotable.settings
    suspect = re.compile(r"pass(?!ive)|pwd|secret|cred|^(?:key|user|auth|login|community|script)$")
    known = vocabulary(family)
    assert [
        word for word in known.settings | known.keywords | known.values if suspect.search(word)
    ] == []


def test_a_setting_of_another_family_is_unknown():
    assert vocabulary("corosync").allows("token: 3000")
    assert not vocabulary("patroni").allows("token: 3000")


def test_a_note_about_an_unknown_parameter_does_not_make_it_known(tmp_path):
    create = "pcs stonith create f fence_own pcmk_host_list=a,b"
    script = file("build.sh", f"pcs cluster setup c a b\n{create} magic=31415926")
    known = Vocabulary.of(quorate.load(script.save(tmp_path)))
    assert known.allows("pcs stonith update f pcmk_delay_max=15")
    assert not known.allows("pcs stonith update f magic=31415926")
