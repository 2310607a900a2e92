"""Nodes and pods as the API has them, and the paths of objects."""
import time
from typing import Any

Object = dict[str, Any]

GPU = "nvidia.com/gpu"
HOST = "kubernetes.io/hostname"
RACK = "topology.kubernetes.io/rack"
ZONE = "topology.kubernetes.io/zone"
POD_GROUP = "berth.dev/pod-group"
# The parts of a pod's spec that leave its placement to Berth.
GATED: Object = {"schedulingGates": [{"name": "berth.dev/placement"}]}
OWN_BINDING: Object = {"schedulerName": "berth"}


def now() -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())


def node(index: int, gpus: int = 8) -> Object:
    """Racks have 16 nodes, and blocks 64."""
    name, zone = f"gpu-{index}", f"us-east-1{'abc'[index % 3]}"
    labels = {
        HOST: name,
        ZONE: zone,
        "topology.kubernetes.io/block": f"{zone}-b{index // 192}",
        RACK: f"{zone}-r{index // 48}",
    }
    amounts = {"cpu": "96", "memory": "1100Gi", "pods": "110"} | ({GPU: str(gpus)} if gpus else {})
    status = {"allocatable": amounts, "capacity": amounts, "conditions": [{"type": "Ready", "status": "True"}]}
    return {"apiVersion": "v1", "kind": "Node", "metadata": {"name": name, "labels": labels}, "status": status}


def pod(name: str, gpus: int, cpu: int = 4, **spec: Any) -> Object:
    amounts = {"cpu": str(cpu)} | ({GPU: str(gpus)} if gpus else {})
    container = {"name": "main", "image": "none", "resources": {"requests": amounts, "limits": amounts}}
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "namespace": "default"},
            "spec": {"containers": [container], "terminationGracePeriodSeconds": 0, **spec}}


def join_gang(member: Object, gang: str, size: int) -> Object:
    member["metadata"].setdefault("labels", {})[POD_GROUP] = gang
    member["metadata"].setdefault("annotations", {})["berth.dev/min-member"] = str(size)
    return member


def running_status() -> Object:
    """What a kubelet reports about a pod that it has just probed."""
    return {"phase": "Running", "conditions": [{"type": "Ready", "status": "True", "lastProbeTime": now()}]}


def heartbeat_status() -> Object:
    return {"conditions": [{"type": "Ready", "status": "True", "lastHeartbeatTime": now()}]}


def plural(item: Object) -> str:
    kind = item["kind"].lower()
    return f"{kind}es" if kind.endswith("s") else f"{kind}s"


def collection_path(item: Object) -> str:
    group = "/api/v1" if item["apiVersion"] == "v1" else f"/apis/{item['apiVersion']}"
    namespace = item["metadata"].get("namespace")
    return f"{group}/namespaces/{namespace}/{plural(item)}" if namespace else f"{group}/{plural(item)}"


def path(item: Object) -> str:
    return f"{collection_path(item)}/{item['metadata']['name']}"
