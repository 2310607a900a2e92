"""A small cluster for the page: three teams, three nodes on demand, and a gang on spot nodes. Prices are made up."""
import json
import pathlib
from typing import Any

from stage import Stage

CAPACITY = "capacity.cluster-autoscaler.kubernetes.io"
ZONE = "topology.kubernetes.io/zone"
PRODUCT = "NVIDIA-A100-SXM4-40GB"
SETTINGS = """\
apiVersion: berth.dev/v1alpha1
kind: BerthConfiguration
pools:
- name: trainers
  instanceTypes: [p4d.24xlarge]
  zones: [us-east-1b]
  capacityTypes: [spot]
  prices: [{instanceType: p4d.24xlarge, capacityType: spot, usdPerHour: 8}]
  provider:
    clusterAPI: {namespace: machines, kind: MachineDeployment, groups: [{name: spot, zone: us-east-1b}]}
capacity: {maxUSDPerHour: 60, maxUSDPerMonth: 20000}
queue: {guarantees: {research: 48, speech: 8, vision: 16}}
"""
RUNNING = [
    ("vision", "detector", 8, 0), ("vision", "segment", 4, 1), ("speech", "transcribe", 4, 1),
    ("speech", "voices", 4, 2), ("speech", "notebook", 2, 2),
]


def node(index: int) -> dict[str, Any]:
    labels = {ZONE: "us-east-1a", "node.kubernetes.io/instance-type": "p4d.24xlarge", "nvidia.com/gpu.product": PRODUCT}
    resources = {"cpu": "96", "memory": "1100Gi", "pods": "110", "nvidia.com/gpu": "8"}
    status = {"capacity": resources, "allocatable": resources, "conditions": [{"type": "Ready", "status": "True"}]}
    metadata = {"name": f"gpu-{index}", "labels": labels}
    return {"apiVersion": "v1", "kind": "Node", "metadata": metadata, "status": status}


def pod(team: str, name: str, gpus: int, **spec: object) -> dict[str, Any]:
    container = {"name": "main", "image": "none", "resources": {"limits": {"nvidia.com/gpu": str(gpus)}}}
    if "nodeName" not in spec:
        spec["schedulingGates"] = [{"name": "berth.dev/placement"}]
    return {
        "apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "namespace": team},
        "spec": {"containers": [container], "terminationGracePeriodSeconds": 1, **spec},
    }


class SpotScene(Stage):
    def __init__(self, binaries: pathlib.Path, folder: pathlib.Path) -> None:
        folder.mkdir(exist_ok=True)
        teams = ["machines", "research", "speech", "vision"]
        objects = [{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}} for name in teams]
        objects += [node(index) for index in range(3)]
        objects += [pod(team, name, gpus, nodeName=f"gpu-{index}") for team, name, gpus, index in RUNNING]
        cluster, settings = folder / "cluster.json", folder / "berth.yaml"
        cluster.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))
        settings.write_text(SETTINGS)
        super().__init__(binaries, folder, "--machines", "--load", cluster, configuration=settings)

    def submit(self, pod: dict[str, Any]) -> None:
        self.call("POST", f"/api/v1/namespaces/{pod['metadata']['namespace']}/pods", pod)

    def train(self, size: int) -> list[str]:
        """Submits a gang, and a pod that waits for a node on demand. Returns the nodes that the gang gets."""
        annotations = {
            f"{CAPACITY}/cpu": "96", f"{CAPACITY}/memory": "1100Gi", f"{CAPACITY}/gpu-count": "8",
            f"{CAPACITY}/labels": f"{ZONE}=us-east-1b,nvidia.com/gpu.product={PRODUCT}",
        }
        self.call("POST", "/apis/cluster.x-k8s.io/v1beta1/namespaces/machines/machinedeployments", {
            "apiVersion": "cluster.x-k8s.io/v1beta1", "kind": "MachineDeployment",
            "metadata": {"name": "spot", "annotations": annotations}, "spec": {"replicas": 0},
        })
        job = {"apiVersion": "batch/v1", "kind": "Job", "name": "llm", "uid": "llm", "controller": True}
        for rank in range(size):
            member = pod("research", f"llm-{rank}", 8)
            member["metadata"] |= {
                "labels": {"berth.dev/pod-group": "llm"}, "ownerReferences": [job],
                "annotations": {"berth.dev/min-member": str(size), "berth.dev/checkpoint-every": "10m"},
            }
            self.submit(member)
        self.wait_for("the gang runs", lambda: all(self.gang_nodes()), seconds=60)
        self.submit(pod("vision", "evaluate", 4, nodeSelector={ZONE: "us-east-1a"}))
        return self.gang_nodes()

    def gang_nodes(self) -> list[str]:
        pods = self.call("GET", "/api/v1/namespaces/research/pods")["items"]
        return [pod["spec"].get("nodeName", "") for pod in pods]

    def reclaim(self, name: str) -> None:
        """Gives the node 25 seconds, as GKE does."""
        taint = {"key": "cloud.google.com/impending-node-termination", "effect": "NoSchedule"}
        self.call("PATCH", f"/api/v1/nodes/{name}", {"spec": {"taints": [taint]}}, "application/merge-patch+json")
