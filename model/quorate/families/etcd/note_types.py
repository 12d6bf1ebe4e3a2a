"""The notes about etcd, which also apply to the etcd of a Patroni cluster."""

from quorate.checker.note_types import (
    AVAILABILITY,
    EVERY_PROPERTY,
    SITE_LOSS,
    Conditional,
    Defect,
    InConfig,
    NoEffect,
    NoteType,
    Undecided,
)

UNCHANGED_MEMBERS = "the etcd members are still those in initial-cluster"

NOTES = {
    "cannot-start": NoteType(
        "A member's settings keep it from starting or from serving.",
        Defect(AVAILABILITY),
        "Change the setting as the message says.",
    ),
    "cannot-connect": NoteType(
        "An address, a login or a TLS setting keeps one member from connecting to another.",
        Defect(AVAILABILITY),
        "Change the setting as the message says.",
    ),
    "separate-clusters": NoteType(
        "The settings split the members into separate clusters.",
        Defect(EVERY_PROPERTY),
        "Change the setting as the message says.",
    ),
    "first-start": NoteType(
        "A running member's name or cluster token would not work at a first start.",
        NoEffect("etcd ignores the initial-cluster options once it has a data directory"),
        "Correct the setting before the cluster is rebuilt from these files.",
    ),
    "initial-cluster": NoteType(
        "No member list was given, so the members were taken from `initial-cluster`.",
        Conditional(AVAILABILITY, UNCHANGED_MEMBERS),
        "Add the output of `etcdctl member list` to the input.",
    ),
    "no-member": NoteType(
        "A host is missing from the member list, so the cluster is checked without it.",
        InConfig("fail", AVAILABILITY),
        "Supply a current member list, or remove the files of a former member.",
    ),
    "dead-member": NoteType(
        "`etcdctl endpoint health` reports a member as unhealthy, so its vote is missing.",
        InConfig("fail", AVAILABILITY),
        "Repair or replace the member, and export the cluster again.",
    ),
    "corrupt-member": NoteType(
        "A CORRUPT alarm or the members' revisions show that their data differs.",
        Undecided(EVERY_PROPERTY, "the corrupt etcd member has been replaced"),
        "Replace the corrupt member, and run `etcdctl alarm disarm`.",
    ),
    "stale-member": NoteType(
        "An etcd member is not a Kubernetes node, unlike the others, so its machine may be gone.",
        Undecided(AVAILABILITY, "the members that are not Kubernetes nodes are running"),
        "If the machine is gone, remove the member with `etcdctl member remove`.",
    ),
    "members-down": NoteType(
        "The Kubernetes node of an etcd member is not ready.",
        Undecided(AVAILABILITY, "etcd runs on the nodes that are not ready"),
        "Repair the node, or add the output of `etcdctl endpoint health --cluster`.",
    ),
    "node-not-ready": NoteType(
        "A Kubernetes node is not ready, but a health report covers its etcd member.",
        NoEffect("the health report says whether the member runs"),
        "Repair the node, and export the cluster again.",
    ),
    "no-zone": NoteType(
        "A member has no zone label, so it may share a zone with any other member.",
        Undecided(SITE_LOSS, "each member without a zone label is in a zone of its own"),
        "List the nodes with `-o wide -L topology.kubernetes.io/zone`, or give each a `site` in "
        "the settings file.",
    ),
    "one-zone": NoteType(
        "All members are in the same zone.",
        InConfig("fail", SITE_LOSS),
        "Spread the members over three zones.",
    ),
}
