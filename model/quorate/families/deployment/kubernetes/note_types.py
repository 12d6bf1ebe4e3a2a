"""The notes about Kubernetes input."""

from quorate.checker.note_types import (
    AVAILABILITY,
    EVERY_PROPERTY,
    Conditional,
    NoEffect,
    NoteType,
    Undecided,
)

NOTES = {
    "other-workloads": NoteType(
        "The Kubernetes input has further databases, which were not checked.",
        NoEffect(
            "they run other programs or in other namespaces, and the cluster does not use them"
        ),
        "Check the manifests of each database separately.",
    ),
    "similar-workloads": NoteType(
        "Another workload in the namespace runs the same program, and was not checked.",
        Conditional(EVERY_PROPERTY, "the other workloads are not part of the cluster"),
    ),
    "ineffective-rule": NoteType(
        "A required scheduling rule does not keep the cluster's pods apart.",
        NoEffect("the checks cover every placement that is possible without the rule"),
        "Make the rule select the cluster's own pods, with a node or zone `topologyKey`.",
    ),
    "unchecked-budget": NoteType(
        "The input has a PodDisruptionBudget, but does not show which pods it selects.",
        NoEffect("the checks of node drains are left out"),
        "Add the output of `kubectl get pods,pdb -o yaml`. A budget that selects pods by their "
        "role cannot be checked.",
    ),
    "primary-budget": NoteType(
        "Zalando's default disruption budget never allows the eviction of the primary.",
        Conditional(("drain-can-finish",), "the operator moves the primary off a drained node"),
    ),
    "one-control-plane": NoteType(
        "The Kubernetes cluster has a single control plane node, and therefore one API server.",
        NoEffect("a proof that needs the API server states this as a condition"),
        "Run three control plane nodes if the database depends on the API server.",
    ),
    "pod-affinity": NoteType(
        "A required podAffinity rule may forbid the placement in a counterexample.",
        NoEffect("a proof covers the placements that the rule allows, and others too"),
        "Compare the placement in each counterexample with the rule.",
    ),
    "unknown-topology": NoteType(
        "A scheduling rule uses a node label that is not standard, and no nodes were given.",
        Undecided(AVAILABILITY, "every node has the label that the rule uses"),
        "Add the output of `kubectl get nodes -o yaml` to the input.",
    ),
    "unschedulable-pods": NoteType(
        "The scheduling rules leave no node for one of the pods.",
        Undecided(AVAILABILITY, "nodes are added until every pod can be scheduled"),
        "Add a node, or relax the scheduling rules.",
    ),
    "pods-not-ready": NoteType(
        "A pod is missing or not ready, or its node, workload or claim has an unhealthy status.",
        Undecided(AVAILABILITY, "all pods are running again"),
        "Export the cluster again once all pods are ready.",
    ),
    "unresolved-pod": NoteType(
        "The settings refer to a pod by a name or port that may not reach it.",
        Undecided(AVAILABILITY, "the pods' names resolve"),
        "Add the headless Service to the input, or correct the name, port or `dnsPolicy`.",
    ),
    "network-policy": NoteType(
        "A NetworkPolicy does not clearly allow the traffic that the members need.",
        Undecided(AVAILABILITY, "the NetworkPolicies allow the traffic that the members need"),
        "Allow the traffic that the note names.",
    ),
    "start-hook": NoteType(
        "A postStart hook may reconfigure a member.",
        Undecided(EVERY_PROPERTY, "the postStart hook does not change the cluster's settings"),
    ),
    "stop-hook": NoteType(
        "A preStop hook runs when a pod is deleted or evicted, but not when it crashes.",
        Conditional(
            EVERY_PROPERTY, "the preStop hook keeps the member and its data", is_about_unread=True
        ),
    ),
}
