"""Exports in ZIP files, as Get-SddcDiagnosticInfo writes them."""

import zipfile

import pytest

from quorate.errors import InputError
from quorate.families.windows.readers import archive, folder, read_cluster
from quorate.families.windows.readers.discovery import configs_in
from quorate.files.source import Limit


def clixml(*objects):
    rows = ("".join(f'<S N="{key}">{value}</S>' for key, value in o.items()) for o in objects)
    body = "".join(f"<Obj><Props>{row}</Props></Obj>" for row in rows)
    namespace = "http://schemas.microsoft.com/powershell/2004/04"
    return f'<Objs Version="1.1.0.1" xmlns="{namespace}">{body}</Objs>'.encode("utf-16")


CAPTURE = {
    "GetCluster.XML": clixml({"Name": "C", "DynamicQuorum": 1, "ClusterFunctionalLevel": 11}),
    "GetClusterNode.XML": clixml(*({"Name": name, "NodeWeight": 1} for name in ("N1", "N2"))),
    "GetClusterQuorum.XML": clixml({"QuorumResource": "Cloud Witness", "QuorumType": "Majority"}),
    "N1_cluster.log": b"[=== Cluster ===]\n",
    "Node_N1/SystemInfo.TXT": b"Host Name: N1\n",
}


@pytest.fixture
def zipped(tmp_path):
    def write(files, method=zipfile.ZIP_DEFLATED, name="HealthTest-C.ZIP"):
        with zipfile.ZipFile(tmp_path / name, "w", method) as opened:
            for member, content in files.items():
                opened.writestr(member, content)
        return tmp_path / name

    return write


@pytest.mark.parametrize("separator", ["/", "\\"])
@pytest.mark.parametrize("prefix", ["", "./", "temp/HealthTest/"])
def test_an_archive_is_read_like_its_folder(zipped, tmp_path, prefix, separator):
    files = {(prefix + name).replace("/", separator): data for name, data in CAPTURE.items()}
    packed = read_cluster(zipped(files | {"__MACOSX/._x": b"\0"}))
    assert len([*tmp_path.iterdir()]) == 1
    with zipfile.ZipFile(zipped(CAPTURE)) as opened:
        opened.extractall(tmp_path / "capture")
    unpacked = read_cluster(tmp_path / "capture")
    assert (packed.cluster, packed.unmodelled) == (unpacked.cluster, ())
    assert [note.text for note in packed.notes] == [note.text for note in unpacked.notes]


@pytest.mark.slow
def test_only_the_needed_files_count_towards_the_size_limit(zipped, monkeypatch):
    monkeypatch.setattr(folder, "EXPORT", Limit(1 << 20, ""))
    listing = clixml(*[{"Path": "x" * 1000}] * 1000)
    bulk = {"N1_health.log": b"NodeWeight : 1\n" * 100_000, "GetSmbOpenFile.XML": listing}
    assert read_cluster(zipped(CAPTURE | bulk)).cluster.node_names == ("N1", "N2")
    with pytest.raises(InputError, match="longer than 1 MiB"):
        read_cluster(zipped(CAPTURE | {"GetClusterGroup.XML": listing}))


@pytest.mark.parametrize("limit", ["MOST_MEMBERS", "MOST_UNPACKED_BYTES"])
def test_limits(zipped, monkeypatch, limit):
    monkeypatch.setattr(archive, limit, 3)
    with pytest.raises(InputError, match="ZIP file has more than"):
        read_cluster(zipped(CAPTURE))


def test_unreadable_archives(zipped):
    path = zipped(CAPTURE, zipfile.ZIP_STORED)
    whole = path.read_bytes()
    flags = whole.index(b"PK\1\2") + 8
    for content, reason in [
        (whole[:-30], "damaged"),
        (whole.replace("N2".encode("utf-16-le"), "N3".encode("utf-16-le")), "damaged"),
        (whole[:flags] + b"\1" + whole[flags + 1 :], "encrypted"),
        (zipped(CAPTURE, zipfile.ZIP_BZIP2).read_bytes(), "compression method"),
        (zipped({}).read_bytes(), "no Windows cluster export"),
        (zipped({"patroni.yml": "scope: db"}).read_bytes(), "no Windows cluster export"),
    ]:
        path.write_bytes(content)
        with pytest.raises(InputError, match=reason):
            read_cluster(path)


def test_an_audit_finds_captures_among_other_archives(zipped, tmp_path):
    paths = [zipped(CAPTURE), zipped({"a.txt": "hello"}, name="other.zip")]
    assert [found.path for found in configs_in(tmp_path, paths)] == paths[:1]
