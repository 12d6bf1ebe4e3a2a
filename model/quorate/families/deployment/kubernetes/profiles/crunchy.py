"""Turns Crunchy's PostgresCluster resource into StatefulSets of Patroni pods (K11).

Source: CrunchyData/postgres-operator 0fbac3062, internal/patroni/config.go and internal/postgres.
"""

from collections.abc import Iterator
from dataclasses import replace

from quorate.errors import InputError
from quorate.families.deployment.formation import note_blocked_start
from quorate.families.deployment.kubernetes.objects import (
    Object,
    Objects,
    texts,
)
from quorate.families.deployment.kubernetes.profiles.resources import (
    as_json,
    budget,
    created,
    from_field,
    stateful_set,
)
from quorate.families.deployment.kubernetes.profiles.scripts import started
from quorate.families.deployment.kubernetes.storage import check_shared_claim
from quorate.families.deployment.kubernetes.workloads import Container
from quorate.families.deployment.reading import ALL, SURVIVAL, WRITES, Claims, Reading
from quorate.families.deployment.value_types import COUNT, NESTED, PASSED_ON, POSITIVE
from quorate.families.deployment.values import Value
from quorate.families.kit.settings import Entry, Harmless, Modelled, SettingsTable, Touches, within
from quorate.families.kit.value_types import TEXT, integer, matching

GROUP = "postgres-operator.crunchydata.com"
_USER = "_crunchyrepl"
_SIDECARS = ("replication-cert-copy", "pgbackrest", "pgbackrest-config", "exporter", "collector")

SPEC = SettingsTable[Claims](
    "PostgresCluster field",
    ALL,
    (
        Entry("instances metadata.labels.*", Modelled("K11", NESTED)),
        Entry("config.parameters.* patroni.dynamicConfiguration.*", Modelled("K11", PASSED_ON)),
        Entry("postgresVersion patroni.syncPeriodSeconds", Modelled("K11", POSITIVE)),
        Entry("patroni.leaderLeaseDurationSeconds", Modelled("K11", integer(3))),
        Entry("standby.enabled", Touches(WRITES, ("false",))),
        Entry("shutdown paused", Touches(ALL, ("false",))),
        Entry(within("standby", "host port repoName"), Harmless("standby.enabled decides")),
        Entry("disableDefaultPodScheduling", Harmless("the default rules are only preferences")),
        Entry("authentication.rules", Harmless("the operator's replication rules come first")),
        Entry(
            "dataSource.* backups.* databaseInitSQL.* users postGISVersion config.files",
            Harmless("it is about the contents of the database or its backups"),
        ),
        Entry(
            "port patroni.port proxy.* service.* replicaService.* userInterface.* monitoring.* "
            "instrumentation.* patroni.logging.* custom*TLSSecret.* metadata.annotations.*",
            Harmless("it is about how clients and tools reach the database"),
        ),
        Entry(
            "image imagePullPolicy imagePullSecrets openshift supplementalGroups "
            "patroni.switchover.*",
            Harmless("it is about the installation or a planned switchover"),
        ),
    ),
)

INSTANCE_SET = SettingsTable[Claims](
    "PostgresCluster instance field",
    ALL,
    (
        Entry("name", Modelled("K11", TEXT)),
        Entry("replicas", Modelled("K11", COUNT)),
        Entry(
            "minAvailable",
            Modelled(
                "K11", matching("[0-9]+%?", "a number or a percentage", good=("50%",), bad=("one",))
            ),
        ),
        Entry(
            "affinity.* topologySpreadConstraints tolerations metadata.labels.* containers",
            Modelled("K11", NESTED),
        ),
        Entry(
            "dataVolumeClaimSpec.* walVolumeClaimSpec.* tablespaceVolumes volumes.* resources.* "
            "sidecars.* priorityClassName metadata.annotations.*",
            Harmless("it sets the resources of a pod, whose data is always on a persistent volume"),
        ),
    ),
)


def expand(resource: Object, objects: Objects, reading: Reading) -> Iterator[Object]:
    spec, config = resource["spec"], f"{resource.name}-config"
    if not spec["instances"].items:
        raise InputError("spec.instances is missing; add an instance set", spec.place)
    for port, usual in ((spec["port"], 5432), (spec["patroni.port"], 8008)):
        if port.data not in (None, usual) and [
            *objects.of_kind("NetworkPolicy", resource.namespace)
        ]:
            reading.unknown(SURVIVAL, port.place, "NetworkPolicies are not checked for this port")
    yield created(
        resource, "ConfigMap", config, data={"patroni.yaml": _settings(resource, reading)}
    )
    container = {
        "name": "database",
        "image": "patroni",
        "command": ["patroni", "/etc/patroni/patroni.yaml"],
        "env": [
            from_field("PATRONI_NAME", "metadata.name"),
            from_field("POD_IP", "status.podIP"),
            *(
                {"name": f"PATRONI_{key}_CONNECT_ADDRESS", "value": f"$(POD_IP):{port}"}
                for key, port in (("POSTGRESQL", 5432), ("RESTAPI", 8008))
            ),
        ],
        "volumeMounts": [
            {"name": "pgdata", "mountPath": "/pgdata"},
            {"name": "config", "mountPath": "/etc/patroni"},
        ],
    }
    for index, own in enumerate(spec["instances"].items):
        reading.check_values(INSTANCE_SET, own.leaves())
        if own["containers"].items:
            reading.condition(ALL, "the sidecars do not reconfigure Patroni")
            reading.pass_over_containers(own["containers"].items)
        name, replicas = own["name"].text or f"{index:02}", own["replicas"].number(1)
        for volume in (own[f"{kind}VolumeClaimSpec.volumeName"] for kind in ("data", "wal")):
            if volume.text and replicas > 1:
                reason = "only one replica can bind this volume; remove volumeName"
                note_blocked_start(reading, volume.place, reason, is_certain=True)
        for volume in own["volumes.additional"].items:
            if (claim := volume["claimName"].text) and replicas > 1:
                check_shared_claim(claim, resource.namespace, objects, reading)
        selector = {f"{GROUP}/cluster": resource.name, f"{GROUP}/instance-set": name}
        labels = texts(spec["metadata.labels"]) | texts(own["metadata.labels"]) | selector
        labels |= {f"{GROUP}/data": "postgres", f"{GROUP}/patroni": f"{resource.name}-ha"}
        pod = {
            "containers": [container],
            "volumes": [{"name": "config", "configMap": {"name": config}}],
            **{key: own[key] for key in ("affinity", "topologySpreadConstraints", "tolerations")},
        }
        yield stateful_set(resource, f"{resource.name}-{name}", replicas, labels, pod)
        if own["minAvailable"] or replicas > 1:
            least = own["minAvailable"] or 1
            yield budget(resource, f"{resource.name}-set-{name}", selector, least)


def configure(container: Container, objects: Objects, reading: Reading) -> Container | None:
    """Configure a running pod from its resource, because its files omit the dynamic settings."""
    pod = container.pod
    if f"{GROUP}/instance" not in pod.labels:
        return None
    if container.name in _SIDECARS:
        # Some sidecars have the database's image, but they are at most its clients.
        return replace(container, command=(Value("psql", container.spec.place),), args=())
    if [word.text for word in (*container.command, *container.args)] != ["patroni", "/etc/patroni"]:
        return None
    name = pod.labels.get(f"{GROUP}/cluster", "")
    if not (resource := objects.get("PostgresCluster", name, pod.namespace)):
        reading.guess(
            "the PostgresCluster has default Patroni settings (add postgresclusters to kubectl get)"
        )
        resource = created(pod.owner, "PostgresCluster", name)
    return started(container, "patroni", "/etc/patroni.yaml", _settings(resource, reading))


def _settings(resource: Object, reading: Reading) -> Value:
    resource = Object(resource.value.with_value("spec", reading.valid_part(SPEC, resource["spec"])))
    if (standby := resource["spec.standby"]) and not standby["enabled"]:
        reading.unknown(WRITES, standby.place, "quorate does not model standby clusters")
    patroni = resource["spec.patroni"]
    dynamic = patroni["dynamicConfiguration"]
    postgresql = {
        "use_slots": False,
        **dynamic["postgresql"].entries,
        "use_pg_rewind": resource["spec.postgresVersion"].number(11) > 10,
        "parameters": {
            **dynamic["postgresql.parameters"].entries,
            **resource["spec.config.parameters"].entries,
            "ssl": "on",
            "ssl_cert_file": "tls.crt",
            "ssl_key_file": "tls.key",
            "ssl_ca_file": "ca.crt",
        },
        # The user's rules follow these, and so cannot affect Patroni's own connections.
        "pg_hba": [
            "local all postgres peer",
            *(f"hostssl {database} {_USER} all cert" for database in ("replication", "postgres")),
        ],
    }
    dcs = {
        **dynamic.entries,
        "ttl": patroni["leaderLeaseDurationSeconds"].number(30),
        "loop_wait": patroni["syncPeriodSeconds"].number(10),
        "postgresql": postgresql,
    }
    login = {"username": _USER, "sslcert": "tls.crt", "sslkey": "tls.key"}
    settings = {
        "scope": f"{resource.name}-ha",
        "kubernetes": {"use_endpoints": True, "labels": {f"{GROUP}/cluster": resource.name}},
        "restapi": {"listen": "*:8008", "certfile": "tls.crt", "verify_client": "optional"},
        "ctl": {"certfile": "tls.crt"},
        "watchdog": {"mode": "off"},
        "bootstrap": {"dcs": dcs},
        "postgresql": {
            "listen": "*:5432",
            "data_dir": f"/pgdata/pg{resource['spec.postgresVersion'].text}",
            "use_unix_socket": True,
            "authentication": {"replication": login, "rewind": login},
        },
    }
    return as_json(settings, dynamic)
