"""Starts Karpenter with the machines and prices of Berth's catalogue, and with one NodePool for each GPU family."""
import dataclasses
import json
import os
import pathlib
import re
import subprocess
import sys

import yaml

from harness import ROOT
from harness.objects import GPU, Object
from karpenter_plays import CLAIMS, POOLS
from karpenter_stand_in import CAPACITY_TYPE
from real_plane import RealPlane, Refused, free_ports, wait_for
from simulated_kubelets import NODES

CATALOG = ROOT / "Sources/Kubernetes/BerthSettings/Pools/InstanceCatalog+Table.swift"
CLASSES = "/apis/karpenter.k8s.aws/v1/ec2nodeclasses"
FAMILY, ZONE = "karpenter.k8s.aws/instance-family", "topology.kubernetes.io/zone"
ZONES = ("us-east-1a", "us-east-1b", "us-east-1c")
# In the order of their NodePools' weights, so Karpenter tries the last and cheapest one first.
FAMILIES = ("p4d", "g6e", "g5", "g6")
BOOT_SECONDS = 10


def one_of(key: str, *values: str) -> Object:
    return {"key": key, "operator": "In", "values": list(values)}


@dataclasses.dataclass
class InstanceType:
    name: str
    gpus: int
    cpus: int
    memory_mib: int
    usd_per_hour: dict[str, float]

    def for_kwok(self) -> Object:
        # The hypervisor and the kubelet keep a part of the memory.
        memory = f"{int(self.memory_mib * 0.925 - 1555)}Mi"
        resources = {"cpu": str(self.cpus), "memory": memory, "ephemeral-storage": "18Gi", GPU: str(self.gpus)}
        return {"name": self.name, "architecture": "amd64", "operatingSystems": ["linux"], "resources": resources,
                "offerings": [{"Price": price, "Requirements": [one_of(CAPACITY_TYPE, kind), one_of(ZONE, zone)]}
                              for kind, price in self.usd_per_hour.items() for zone in ZONES]}


def instance_types() -> dict[str, InstanceType]:
    row = rf"aws ((?:{'|'.join(FAMILIES)})\.\w+) amd64 \S+ (\d+) \d+ (\d+) (\d+) \d+ (\d+) ~?(\d+)"
    return {
        name: InstanceType(name, int(gpus), int(cpu), int(mib), {"spot": int(spot) / 1e6, "on-demand": int(full) / 1e6})
        for name, gpus, cpu, mib, full, spot in re.findall(row, CATALOG.read_text())}


def read_definitions(folder: pathlib.Path) -> list[Object]:
    """The CRDs. NodeClaims lose their schema: its checks take most of the API server's time, and distort the run."""
    found = [yaml.safe_load(path.read_text()) for path in sorted(folder.glob("*.yaml"))]
    by_kind = {one["spec"]["names"]["kind"]: one for one in found}
    if missing := {"NodeClaim", "NodePool", "EC2NodeClass"} - set(by_kind):
        sys.exit(f"{folder} has no CustomResourceDefinition for {', '.join(sorted(missing))}")
    anything = {"type": "object", "x-kubernetes-preserve-unknown-fields": True, "x-kubernetes-map-type": "atomic"}
    by_kind["NodeClaim"]["spec"]["versions"][0]["schema"]["openAPIV3Schema"] = {
        "type": "object", "properties": {"spec": anything, "status": anything}}
    return list(by_kind.values())


def node_pool(family: str, empty_seconds: int) -> Object:
    return {"apiVersion": "karpenter.sh/v1", "kind": "NodePool", "metadata": {"name": family}, "spec": {
        "weight": FAMILIES.index(family) + 1, "limits": {GPU: 256},
        "disruption": {"consolidationPolicy": "WhenEmptyOrUnderutilized", "consolidateAfter": f"{empty_seconds}s",
                       "budgets": [{"nodes": "100%"}]},
        "template": {"spec": {
            "nodeClassRef": {"group": "karpenter.k8s.aws", "kind": "EC2NodeClass", "name": "default"},
            "taints": [{"key": GPU, "effect": "NoSchedule"}], "expireAfter": "720h",
            "requirements": [
                one_of(CAPACITY_TYPE, "spot", "on-demand"), one_of(FAMILY, family), one_of(ZONE, *ZONES)]}}}}


def are_kinds_served(plane: RealPlane) -> bool:
    try:
        return all(plane.call("GET", path) for path in (CLAIMS, POOLS, CLASSES))
    except Refused:
        return False


def prepare(plane: RealPlane, definitions: list[Object]) -> None:
    """Creates Karpenter's kinds, its node class, and one node without GPUs."""
    for definition in definitions:
        plane.call("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", definition)
    wait_for("Karpenter's kinds are served", lambda: are_kinds_served(plane), 60)
    amounts = {"cpu": "4", "memory": "16Gi", "pods": "110"}
    plane.call("POST", NODES, {
        "metadata": {"name": "system", "labels": {"kwok.x-k8s.io/node": "fake", ZONE: ZONES[0]}},
        "status": {"capacity": amounts, "allocatable": amounts, "conditions": [{"type": "Ready", "status": "True"}]}})
    plane.call("POST", CLASSES, {
        "apiVersion": "karpenter.k8s.aws/v1", "kind": "EC2NodeClass", "metadata": {"name": "default"},
        "spec": {"nodeRegistrationDelay": f"{BOOT_SECONDS}s"}})


def start(plane: RealPlane, executable: pathlib.Path, empty_seconds: int) -> None:
    types, (metrics, health) = plane.folder / "types.json", free_ports(2)
    types.write_text(json.dumps([one.for_kwok() for one in instance_types().values()]))
    with open(plane.folder / "karpenter.log", "w") as log:
        process = subprocess.Popen(
            [executable, "--disable-leader-election", "--disable-cluster-state-observability",
             f"--metrics-port={metrics}", f"--health-probe-port={health}", f"--instance-types-file-path={types}"],
            stdout=log, stderr=log, env=os.environ | {"KUBECONFIG": str(plane.kubeconfig), "GOGC": "400"})
    plane.processes.append(process)
    for family in FAMILIES:
        plane.call("POST", POOLS, node_pool(family, empty_seconds))

    def are_ready() -> bool:
        if process.poll() is not None:
            sys.exit(f"Karpenter exited with code {process.returncode}; see karpenter.log")
        return all(has_condition(pool, "Ready") for pool in plane.call("GET", POOLS)["items"])

    wait_for("Karpenter reports its NodePools as ready", are_ready, 90)


def has_condition(one: Object, kind: str) -> bool:
    conditions = one.get("status", {}).get("conditions", [])
    return any(each["type"] == kind and each["status"] == "True" for each in conditions)
