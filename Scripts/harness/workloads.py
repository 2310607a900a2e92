"""Owners for pods, as in a real cluster. Each function changes the pods, and returns the owners before what they own.

An owner's UID is its name until `Client.create` replaces it.
"""
from collections.abc import Sequence

from harness.objects import POD_GROUP, Object, join_gang, pod

NAMESPACES = ("default", "research", "serving")
DAEMON_SETS = ("device-plugin", "node-exporter")
# Of each 24 pods in a row, 10 are the replicas of a Deployment, 8 are a gang, and each other one has a Job.
REPLICA_COUNT, GANG_SIZE, MIX_SIZE = 10, 8, 24


def _owner(api: str, kind: str, name: str, spec: Object, owned: Sequence[Object]) -> Object:
    for item in owned:
        item["metadata"]["ownerReferences"] = [
            {"apiVersion": api, "kind": kind, "name": name, "uid": name, "controller": True}]
    metadata = {"name": name, "namespace": owned[0]["metadata"]["namespace"], "uid": name}
    return {"apiVersion": api, "kind": kind, "metadata": metadata, "spec": spec}


def _template(member: Object, **spec: str) -> Object:
    return {"metadata": {key: value for key, value in member["metadata"].items() if key in ("labels", "annotations")},
            "spec": {key: value for key, value in member["spec"].items() if key != "nodeName"} | spec}


def _selecting(name: str, pods: Sequence[Object]) -> Object:
    for one in pods:
        one["metadata"].setdefault("labels", {})["workload"] = name
    return {"selector": {"matchLabels": {"workload": name}}, "template": _template(pods[0])}


def job(pods: Sequence[Object]) -> Object:
    spec = {"parallelism": len(pods), "completions": len(pods), "template": _template(pods[0], restartPolicy="Never")}
    return _owner("batch/v1", "Job", f"job-{pods[0]['metadata']['name']}", spec, pods)


def with_index(task: Object, index: int) -> Object:
    task["metadata"].setdefault("labels", {})["batch.kubernetes.io/job-completion-index"] = str(index)
    return task


def task_job(pods: Sequence[Object]) -> Object:
    """An indexed Job with more tasks than run at a time."""
    owner = job(pods)
    owner["spec"] |= {"completionMode": "Indexed", "completions": 10 * len(pods)}
    for index, task in enumerate(pods):
        with_index(task, index)
    return owner


def deployment(pods: Sequence[Object]) -> list[Object]:
    """A Deployment and its ReplicaSet."""
    name = f"service-{pods[0]['metadata']['name']}"
    spec = _selecting(name, pods) | {"replicas": len(pods)}
    replica_set = _owner("apps/v1", "ReplicaSet", f"{name}-a", spec, pods)
    return [_owner("apps/v1", "Deployment", name, spec, [replica_set]), replica_set]


def daemon_sets(node_names: Sequence[str], names: Sequence[str] = DAEMON_SETS) -> tuple[list[Object], list[Object]]:
    """The DaemonSets, and their pods on these nodes. The pods request nothing, so they fit on full nodes."""
    owners, pods = [], []
    for name in names:
        daemons = [pod(f"{name}-{node}", 0, cpu=0, nodeName=node) for node in node_names]
        for daemon in daemons:
            daemon["metadata"]["namespace"] = "kube-system"
        owners.append(_owner("apps/v1", "DaemonSet", name, _selecting(name, daemons), daemons))
        pods += daemons
    return owners, pods


def own_running(pods: Sequence[Object]) -> list[Object]:
    """Divides the pods among three namespaces, and among Deployments, gangs and Jobs.

    If the pods already are gangs, each gets a Job.
    """
    owners = []
    for number, first in enumerate(range(0, len(pods), MIX_SIZE)):
        singles = pods[first:first + MIX_SIZE]
        for one in singles:
            one["metadata"]["namespace"] = NAMESPACES[number % len(NAMESPACES)]
        if len(singles) == MIX_SIZE and POD_GROUP not in singles[0]["metadata"].get("labels", {}):
            owners += deployment(singles[:REPLICA_COUNT])
            owners.append(job([join_gang(one, f"gang-{number}", GANG_SIZE) for one in singles[-GANG_SIZE:]]))
            singles = singles[REPLICA_COUNT:-GANG_SIZE]
        owners += [job([one]) for one in singles]
    return owners


def is_in_larger_gang(member: Object) -> bool:
    return int(member["metadata"].get("annotations", {}).get("berth.dev/min-member", 1)) > 1
