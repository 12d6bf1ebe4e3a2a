"""Reads PodDisruptionBudgets as the number of pods that a drain must leave running (K7)."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from quorate.errors import InputError
from quorate.families.deployment.kubernetes.objects import (
    Object,
    Objects,
    same_namespace,
    selects,
)
from quorate.families.deployment.kubernetes.workloads import Pod, Workload
from quorate.families.deployment.values import Value
from quorate.families.kit.scheduling import Budget


def budgets_of(
    pods: Sequence[Pod], others: Sequence[Workload], objects: Objects
) -> Iterator[Budget]:
    """Yield the budgets that select members. The pods of the `others` can satisfy a budget too."""
    for budget in objects.of_kind("PodDisruptionBudget"):
        if not (names := tuple(pod.name for pod in pods if _covers(budget, pod))):
            continue
        least, most = budget["spec.minAvailable"], budget["spec.maxUnavailable"]
        if least and most:
            reason = "a budget cannot have both minAvailable and maxUnavailable; remove one"
            raise InputError(reason, most.place)
        strangers = sum(len(own.live) or own.replicas for own in others if _covers(budget, own))
        total = len(names) + strangers
        needed = total - _count(most, total) if most else _count(least, total)
        place = (most or least or budget).place
        yield Budget(budget.name, names, max(0, needed - strangers), place)


def _covers(budget: Object, pods: Pod | Workload) -> bool:
    selector = budget["spec.selector"]
    if not selector.data and budget["apiVersion"].text == "policy/v1beta1":
        return False
    return same_namespace(budget.namespace, pods.namespace) and selects(selector, pods.labels)


def _count(value: Value, total: int) -> int:
    """Read a number or a percentage. Kubernetes rounds both kinds of percentage up."""
    if value.text.endswith("%"):
        return -(-replace(value, data=value.text[:-1]).number(0) * total // 100)
    return value.number(0)
