"""Instance types, their nodes, and the pools that buy them through NodeClaims."""
from collections.abc import Sequence
from typing import NamedTuple

from harness.objects import GPU, HOST, ZONE, Object, heartbeat_status

TYPE, MODEL, POOL = "node.kubernetes.io/instance-type", "nvidia.com/gpu.product", "berth.dev/pool"
ZONES = ["us-east-1a", "us-east-1b", "us-east-1c"]
H100, A100, A10G, L4, L40S = (f"NVIDIA-{name}" for name in ("H100-80GB-HBM3", "A100-SXM4-40GB", "A10G", "L4", "L40S"))
NODE_CLASS = {"group": "karpenter.k8s.aws", "kind": "EC2NodeClass", "name": "default"}
FINALIZER = "karpenter.sh/termination"


class Machine(NamedTuple):
    model: str
    gpus: int
    cores: int
    gibibytes: int


FOR_SALE = {"p5.48xlarge": Machine(H100, 8, 192, 2048), "p4d.24xlarge": Machine(A100, 8, 96, 1152)} | {
    f"{family}.{cores // 4}xlarge": Machine(model, gpus, cores, cores * gibibytes_per_core)
    for family, model, gibibytes_per_core in (("g5", A10G, 4), ("g6", L4, 4), ("g6e", L40S, 8))
    for gpus, cores in ((1, 16), (4, 48), (8, 192))}
MACHINES = FOR_SALE | {"m6i.8xlarge": Machine("", 0, 32, 128)}


def node(name: str, labels: dict[str, str], taint: str = GPU) -> Object:
    """`labels` contain the instance type and the zone. Only a node with GPUs gets the taint."""
    machine = MACHINES[labels[TYPE]]
    amounts = {"cpu": f"{machine.cores - 0.25}", "memory": f"{machine.gibibytes * 950}Mi", "pods": "110"}
    spec: Object = {"providerID": f"fake:///{labels[ZONE]}/{name}"}
    if machine.gpus:
        amounts[GPU], spec["taints"] = str(machine.gpus), [{"key": taint, "effect": "NoSchedule"}]
        labels = labels | {MODEL: machine.model}
    return {"apiVersion": "v1", "kind": "Node", "metadata": {"name": name, "labels": labels | {HOST: name}},
            "spec": spec, "status": {"allocatable": amounts, "capacity": amounts} | heartbeat_status()}


def pool(name: str, types: Sequence[str], most_nodes: int, taint: str = GPU) -> Object:
    return {"name": name, "instanceTypes": types, "zones": ZONES, "maxNodes": most_nodes,
            "taints": [{"key": taint, "effect": "NoSchedule"}], "provider": {"nodeClaims": {"nodeClass": NODE_CLASS}},
            "overlays": [{"instanceTypes": [one], "labels": {MODEL: MACHINES[one].model}} for one in types]}


def purchase(name: str, pool_name: str, labels: dict[str, str], since_seconds: float) -> list[Object]:
    """What an earlier purchase has left: the node, its NodeClaim, and Berth's record of the launch."""
    token = f"berth-{name}"
    bought = node(name, labels | {POOL: pool_name, "berth.dev/launch": token})
    claim = {"apiVersion": "karpenter.sh/v1", "kind": "NodeClaim",
             "metadata": {"name": f"{token}-0", "labels": bought["metadata"]["labels"], "finalizers": [FINALIZER]},
             "spec": {"nodeClassRef": NODE_CLASS, "requirements": []},
             "status": {"nodeName": name, "providerID": bought["spec"]["providerID"]}}
    record = {"apiVersion": "v1", "kind": "ConfigMap",
              "metadata": {"name": token, "namespace": "berth-system", "labels": {"berth.dev/launch-claim": "true"}},
              "data": {"phase": "launched", "since": f"{1000 * since_seconds:.0f}", "machines": f"{name}=joined",
                       "pool": pool_name, "count": "1", "instanceType": labels[TYPE], "zone": labels[ZONE],
                       "capacityType": labels["karpenter.sh/capacity-type"]}}
    return [bought, claim, record]
