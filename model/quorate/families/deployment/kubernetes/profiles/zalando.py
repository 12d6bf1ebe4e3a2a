"""Turns Zalando's postgresql resource into a StatefulSet of Spilo pods (K10).

Source: zalando/postgres-operator a7aaad0a (2.0), pkg/cluster/k8sres.go and pkg/util/config.
"""

from collections.abc import Iterator, Mapping

from quorate.checker.notes import NoteKind
from quorate.errors import InputError
from quorate.families.deployment.kubernetes.objects import (
    HOSTNAME,
    Object,
    Objects,
    plain,
    texts,
)
from quorate.families.deployment.kubernetes.profiles.resources import (
    as_json,
    budget,
    from_field,
    stateful_set,
)
from quorate.families.deployment.kubernetes.storage import check_shared_claim
from quorate.families.deployment.reading import ALL, SURVIVAL, WRITES, Claims, Reading
from quorate.families.deployment.records import generated
from quorate.families.deployment.value_types import COUNT, FLAG, NESTED, PASSED_ON
from quorate.families.deployment.values import Value
from quorate.families.kit.settings import Entry, Harmless, Modelled, SettingsTable, Touches, within
from quorate.families.kit.value_types import TEXT, boolean, integer

_NUMBERS = "ttl loop_wait retry_timeout maximum_lag_on_failover synchronous_node_count"
_MODES = "synchronous_mode synchronous_mode_strict"
_DYNAMIC = f"{_NUMBERS} {_MODES}"
_INTEGER = integer(-(2**63), 2**63 - 1, example=30)
_SWITCH = boolean("true True TRUE t T 1", "false False FALSE f F 0")
_DATA = "/home/postgres/pgdata"

SPEC = SettingsTable[Claims](
    "postgresql resource field",
    ALL,
    (
        Entry("numberOfInstances", Modelled("K10", COUNT)),
        Entry("dockerImage postgresql.version schedulerName", Modelled("K10", TEXT)),
        Entry("postgresql.parameters.*", Modelled("K10", PASSED_ON)),
        Entry(
            "env envFrom nodeAffinity.* topologySpreadConstraints tolerations additionalVolumes "
            "sidecars initContainers init_containers patroni.pg_hba",
            Modelled("K10", NESTED),
        ),
        Entry(within("patroni", _NUMBERS), Modelled("K10", _INTEGER)),
        Entry(within("patroni", f"{_MODES} failsafe_mode"), Modelled("K10", FLAG)),
        Entry("standby.*", Touches(WRITES)),
        Entry("livenessProbe.*", Touches(SURVIVAL)),
        Entry(
            "teamId users.* users*SecretRotation databases.* preparedDatabases.* clone.* streams "
            "patroni.initdb.* patroni.slots.* enableLogicalBackup logicalBackup*",
            Harmless("it is about the contents of the database or its backups"),
        ),
        Entry(
            "enable*Pooler connectionPooler.* *LoadBalancer *NodePort allowedSourceRanges tls.* "
            "*Annotations.*",
            Harmless("it is about how clients and tools reach the database"),
        ),
        Entry(
            "volume.* resources.* spiloRunAs* spiloFSGroup enableShmVolume maintenanceWindows "
            "podPriorityClassName pod_priority_class_name",
            Harmless("it is about the resources or the planned maintenance of a pod"),
        ),
    ),
)

_DEFAULTS = {
    "enable_pod_antiaffinity": "false",
    "pod_antiaffinity_preferred_during_scheduling": "false",
    "pod_antiaffinity_topology_key": HOSTNAME,
    "enable_pod_disruption_budget": "true",
    "pdb_master_label_selector": "true",
    "enable_patroni_failsafe_mode": "false",
    "min_instances": "-1",
    "max_instances": "-1",
    "ignore_instance_limits_annotation_key": "",
    "cluster_labels": "application:spilo",
    "inherited_labels": "",
    "cluster_name_label": "cluster-name",
    "docker_image": "ghcr.io/zalando/spilo-18:4.1-p2",
    "etcd_host": "",
    "pod_environment_configmap": "",
    "pod_environment_secret": "",
    "replication_username": "standby",
    "super_username": "postgres",
    "sidecars": None,
    "sidecar_docker_images": None,
}
_SWITCHES = [name for name, default in _DEFAULTS.items() if default in {"true", "false"}]
_LIMITS = ("min_instances", "max_instances")
_SECTIONS = (
    "users major_version_upgrade kubernetes postgres_pod_resources timeouts load_balancer "
    "aws_or_gcp debug teams_api logging_rest_api scalyr logical_backup connection_pooler patroni"
)

OPTIONS = SettingsTable[Claims](
    "Zalando operator option",
    ALL,
    (
        Entry(" ".join(_SWITCHES), Modelled("K10", _SWITCH)),
        Entry(" ".join(_LIMITS), Modelled("K10", _INTEGER)),
        Entry(
            " ".join(k for k in _DEFAULTS if k not in (*_SWITCHES, *_LIMITS)), Modelled("K10", TEXT)
        ),
        # A custom service account or role binding may deny Patroni the Kubernetes API.
        Entry("liveness_probe pod_service_account_*definition", Touches(SURVIVAL)),
        Entry(
            "*_interval *_timeout *_period *crd* workers api_port ring_log_lines debug_logging "
            "cluster_history_entries watched_namespace enable_owner_references enable_finalizers "
            "*_deletion *annotation* *maintenance_windows *major_version* *_format "
            "enable_lazy_spilo_upgrade persistent_volume_claim_retention_policy",
            Harmless("it is about the operator itself, or about planned changes"),
        ),
        Entry(
            "*team* *role* pam_* *password_rotation* *secret_name* enable_cross_namespace_secret "
            "enable_database_access logical_backup_* wal_* log_s3_bucket aws_region gcp_* scalyr_* "
            "additional_secret_mount* enable_spilo_wal_path_compat",
            Harmless("it is about database users, logs or backups"),
        ),
        Entry(
            "connection_pooler_* *_load_balancer *_node_port external_traffic_policy "
            "db_hosted_zone cluster_domain kubernetes_use_configmaps enable_readiness_probe",
            Harmless("it is about how clients reach the database"),
        ),
        Entry(
            "*_request *_limit spilo_* additional_pod_capabilities enable_shm_volume enable_ebs_* "
            "storage_resize_mode pod_service_account_name pod_priority_class_name "
            "pod_management_policy node_readiness_label* toleration enable_pgversion_env_var "
            "enable_init_containers enable_sidecars share_pgsocket_with_sidecars",
            Harmless("it sets the resources of a pod, and does not separate pods"),
        ),
    ),
)


def expand(resource: Object, objects: Objects, reading: Reading) -> Iterator[Object]:
    spec, options = reading.valid_part(SPEC, resource["spec"]), _options(resource, objects, reading)
    resource = Object(resource.value.with_value("spec.patroni", spec["patroni"]))
    extras = [spec[key] for key in ("sidecars", "initContainers", "init_containers")]
    if any(own.data for own in (*extras, options["sidecars"], options["sidecar_docker_images"])):
        reading.condition(ALL, "the sidecars and init containers do not reconfigure Patroni")
        reading.pass_over_containers(one for own in extras for one in own.items)
    for volume in spec["additionalVolumes"].items:
        path = volume["mountPath"].text.rstrip("/")
        if path.startswith((_DATA, "/scripts", "/launch.sh", "/run/postgres.yml")):
            reading.unknown(ALL, volume.place, "a volume replaces Spilo's data or start scripts")
        claim = volume["volumeSource.persistentVolumeClaim.claimName"].text
        if claim and _count(resource, options).data > 1:
            check_shared_claim(claim, resource.namespace, objects, reading)
    image = spec["dockerImage"].text or options["docker_image"].text
    if "spilo" not in image:
        reading.guess("the custom image behaves like Spilo")
        image = "spilo"
    selector = _labels(options["cluster_labels"])
    selector[options["cluster_name_label"].text] = resource.name
    container = {
        "name": "postgres",
        "image": image,
        # The operator's own variables take precedence.
        "env": [*spec["env"].items, *_variables(resource, options)],
        "envFrom": [*spec["envFrom"].items, *_shared_variables(options)],
        "volumeMounts": [{"name": "pgdata", "mountPath": _DATA}],
    }
    affinity: dict[str, object] = {"nodeAffinity": spec["nodeAffinity"]}
    is_preferred = _is_true(options["pod_antiaffinity_preferred_during_scheduling"])
    if _is_true(options["enable_pod_antiaffinity"]) and not is_preferred:
        key = options["pod_antiaffinity_topology_key"]
        term = {"labelSelector": {"matchLabels": selector}, "topologyKey": key}
        affinity["podAntiAffinity"] = {"requiredDuringSchedulingIgnoredDuringExecution": [term]}
    rules = {k: spec[k] for k in ("topologySpreadConstraints", "tolerations", "schedulerName")}
    pod = {"containers": [container], "affinity": affinity, **rules}
    inherited = options["inherited_labels"]
    keys = (
        [own.text for own in inherited.items]
        if isinstance(inherited.data, list)
        else _labels(inherited)
    )
    labels = {key: text for key, text in texts(resource["metadata.labels"]).items() if key in keys}
    labels |= {**selector, "team": spec["teamId"].text}
    yield stateful_set(resource, resource.name, _count(resource, options), labels, pod)
    if _is_true(options["enable_pod_disruption_budget"]):
        least = 1
        if _is_true(options["pdb_master_label_selector"]):
            selector = selector | _primary_selector(resource, options, reading)
        elif _is_true(spec["patroni.synchronous_mode_strict"]):
            least += spec["patroni.synchronous_node_count"].number(0)
        yield budget(resource, f"postgres-{resource.name}-pdb", selector, least)


def _primary_selector(resource: Object, options: Value, reading: Reading) -> dict[str, str]:
    """Return the primary's label, or no label if a budget for any one pod has the same verdicts.

    That is so if any lone pod can accept writes, or if none can, as in strict synchronous mode.
    """
    patroni = resource["spec.patroni"]
    is_strict = _is_true(patroni["synchronous_mode_strict"])
    if _count(resource, options).data < 2 or (patroni["synchronous_mode"].data and not is_strict):
        return {"spilo-role": "master"}
    text = "the budget protects only the primary, so a drain of its node waits for a switchover"
    reading.note(NoteKind.ASSUMED, resource.place, text, id="primary-budget")
    return {}


def _is_true(value: Value) -> bool:
    return bool(value) and _SWITCH.parse(value.text)


def _labels(option: Value) -> dict[str, str]:
    if isinstance(option.data, dict):
        return texts(option)
    pairs = (pair.partition(":") for pair in option.text.split(","))
    return {key.strip(): value.strip() for key, _, value in pairs}


def _section_of(option: str) -> str:
    """Return the section of an OperatorConfiguration in which a modelled option takes effect."""
    if option.startswith(("enable_pod_", "pod_", "pdb_", "cluster_", "inherited_")):
        return "kubernetes"
    return "patroni" if "patroni" in option else "users" if "username" in option else ""


def _configurations(objects: Objects, reading: Reading) -> Iterator[Value]:
    for own in objects.of_kind("OperatorConfiguration"):
        if own.group != "acid.zalan.do":
            continue
        options = {}
        for key, value in own["configuration"].entries.items():
            section = key if key in _SECTIONS.split() else ""
            for name, option in (value.entries if section else {key: value}).items():
                if name in _DEFAULTS and _section_of(name) != section:
                    path = f"configuration.{_section_of(name)}".rstrip(".")
                    reading.unknown(ALL, option.place, f"{name} belongs directly below {path}")
                options[name] = option
        yield Value(options, own.place)
    for own in objects.of_kind("ConfigMap"):
        is_named = "postgres-operator" in own.name
        if len(own["data"].entries.keys() & _DEFAULTS.keys()) >= (1 if is_named else 3):
            yield own["data"]


def _options(resource: Object, objects: Objects, reading: Reading) -> Value:
    """Return the operator's options, with a default for each one that is not given."""
    given = [*_configurations(objects, reading)]
    if not given:
        reading.guess(
            "Zalando's operator has its default configuration "
            "(its OperatorConfiguration or ConfigMap was not given)"
        )
    options: dict[str, object] = {**_DEFAULTS}
    for own in given:
        if plain(own) != plain(given[0]):
            reason = (
                f"the operator is also configured at {given[0].place}; give only the one in use"
            )
            raise InputError(reason, own.place)
        written = {k: v for k, v in own.entries.items() if v.data not in (None, "", {})}
        rejected = reading.check_values(OPTIONS, written.items())
        options |= {name: value for name, value in written.items() if name not in rejected}
    return generated(options, resource.place)


def _count(resource: Object, options: Value) -> Value:
    written = resource["spec.numberOfInstances"]
    if not written:
        raise InputError("spec.numberOfInstances is missing; add it", written.place)
    count, exemption = written.number(0), options["ignore_instance_limits_annotation_key"].text
    if texts(resource["metadata.annotations"]).get(exemption) != "true":
        least, most = (options[key].number(-1, -1) for key in _LIMITS)
        count = max(least, count if most < 0 else min(count, most))
    return Value(count, written.place)


def _variables(resource: Object, options: Value) -> Iterator[Mapping[str, object]]:
    patroni = resource["spec.patroni"]
    dcs: dict[str, object] = {key: patroni[key] for key in _DYNAMIC.split() if patroni[key].data}
    if _is_true(patroni["failsafe_mode"] or options["enable_patroni_failsafe_mode"]):
        dcs["failsafe_mode"] = True
    dcs["postgresql"] = {"parameters": resource["spec.postgresql.parameters"].entries}
    local = {"pg_hba": patroni["pg_hba"]} if patroni["pg_hba"].items else {}
    etcd = options["etcd_host"]
    variables = {
        "SCOPE": resource.name,
        "PGROOT": f"{_DATA}/pgroot",
        "PGVERSION": resource["spec.postgresql.version"].text,
        "PGUSER_SUPERUSER": options["super_username"],
        "PGUSER_STANDBY": options["replication_username"],
        "SPILO_CONFIGURATION": as_json({"bootstrap": {"dcs": dcs}, "postgresql": local}, patroni),
        **({"ETCD_HOST": etcd} if etcd.text else {"DCS_ENABLE_KUBERNETES_API": "true"}),
    }
    yield from_field("POD_IP", "status.podIP")
    yield from ({"name": name, "value": value} for name, value in variables.items())


def _shared_variables(options: Value) -> Iterator[Mapping[str, object]]:
    for kind in ("configMap", "secret"):
        if name := options[f"pod_environment_{kind.lower()}"].text:
            yield {f"{kind}Ref": {"name": name.rpartition("/")[2]}}
