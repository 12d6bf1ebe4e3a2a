"""Measures how the time to read a `kubectl` dump grows with its size.

Run it as `python -m benchmarks.kubernetes`.
"""

import json
import sys
import time
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import yaml

from quorate.inputs.loading import load

READY = [{"type": "Ready", "status": "True"}]


def node(name: str, zone: str = "") -> dict[str, Any]:
    labels = {"kubernetes.io/hostname": name} | (
        {"topology.kubernetes.io/zone": zone} if zone else {}
    )
    metadata = {"name": name, "labels": labels}
    return {
        "apiVersion": "v1",
        "kind": "Node",
        "metadata": metadata,
        "status": {"conditions": READY},
    }


def etcd_container(name: str = "kv", members: int = 3) -> dict[str, Any]:
    peers = ",".join(f"{name}-{n}=http://{name}-{n}.{name}:2380" for n in range(members))
    return {
        "name": "etcd",
        "image": "etcd:v3.5.21",
        "command": ["etcd"],
        "args": [
            "--name=$(POD)",
            "--data-dir=/data",
            "--listen-peer-urls=http://0.0.0.0:2380",
            "--listen-client-urls=http://0.0.0.0:2379",
            f"--initial-advertise-peer-urls=http://$(POD).{name}:2380",
            f"--advertise-client-urls=http://$(POD).{name}:2379",
            f"--initial-cluster={peers}",
        ],
        "env": [{"name": "POD", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}}],
        "volumeMounts": [{"name": "data", "mountPath": "/data"}],
    }


def pod(name: str, namespace: str, machine: str, container: dict[str, Any]) -> dict[str, Any]:
    volume = {"name": "data", "persistentVolumeClaim": {"claimName": f"data-{name}"}}
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": name, "namespace": namespace, "labels": {"app": name[:-2]}},
        "spec": {"nodeName": machine, "containers": [container], "volumes": [volume]},
        "status": {"phase": "Running", "conditions": READY},
    }


def dump(others: int) -> dict[str, Any]:
    """Return a list with three etcd pods at its end, after many unrelated pods and their nodes."""
    env = [
        {"name": f"SERVICE_{n}_URL", "value": f"https://service-{n}.example.org"} for n in range(20)
    ]
    items = [node(f"w{n}", f"zone-{n % 3}") for n in range(3 + others // 20)]
    for n in range(others):
        container = {"name": "app", "image": "shop:1" if n % 10 else "redis:8", "env": env}
        items.append(pod(f"app{n % 20}-0", f"team-{n // 20}", f"w{n // 20}", container))
    items += (pod(f"kv-{n}", "apps", f"w{n}", etcd_container()) for n in range(3))
    return {"apiVersion": "v1", "items": items, "kind": "List"}


def main() -> None:
    with TemporaryDirectory() as folder:
        for others in (0, 1350, 2700, 5400):
            path = Path(folder, f"dump-{others}.yaml")
            unshared = json.loads(json.dumps(dump(others)))
            path.write_text(yaml.dump(unshared, Dumper=yaml.CSafeDumper), encoding="utf-8")
            start = time.process_time()
            assert len(load(path).config.nodes) == 3
            seconds = time.process_time() - start
            sys.stdout.write(
                f"{others + 3:5} pods {path.stat().st_size / 1e6:5.1f} MB {seconds:5.1f} CPU s\n"
            )


if __name__ == "__main__":
    main()
