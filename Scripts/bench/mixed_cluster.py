#!/usr/bin/env python3
"""Prints a cluster as kubectl would: GPU nodes of four kinds, most of them in use, and pods that wait with all that applications ask for.

usage: mixed_cluster.py NODES PODS | berth plan -f -"""
import json
import random
import sys

# Instance type, GPUs, model, CPUs, GiB.
MACHINES = [("p4d.24xlarge", 8, "A100-SXM4-40GB", 96, 1152), ("g5.12xlarge", 4, "A10G", 48, 192),
            ("g5.xlarge", 1, "A10G", 4, 16), ("p5.48xlarge", 8, "H100-80GB-HBM3", 192, 2048)]


class Cluster:
    def __init__(self, seed):
        self.random = random.Random(seed)
        self.items = []

    def node(self, index):
        kind, gpus, model, cpus, memory = self.random.choice(MACHINES)
        zone = f"us-east-1{self.random.choice('abc')}"
        name = f"gpu-{index}"
        spine, block, rack = index % 7, index % 35, index % 210
        labels = {
            "kubernetes.io/hostname": name, "node.kubernetes.io/instance-type": kind, "topology.kubernetes.io/zone": zone,
            "nvidia.com/gpu.product": f"NVIDIA-{model}", "topology.k8s.aws/network-node-layer-1": f"nn-{zone}-{spine}",
            "topology.k8s.aws/network-node-layer-2": f"nn-{zone}-{spine}-{block}",
            "topology.k8s.aws/network-node-layer-3": f"nn-{zone}-{spine}-{block}-{rack}"}
        capacity = {"cpu": str(cpus), "memory": f"{memory}Gi", "nvidia.com/gpu": str(gpus), "pods": "110"}
        free = capacity | {"cpu": str(cpus - 1), "memory": f"{memory - 10}Gi"}
        self.items.append({
            "apiVersion": "v1", "kind": "Node", "metadata": {"name": name, "labels": labels},
            "status": {"allocatable": free, "capacity": capacity, "conditions": [{"type": "Ready", "status": "True"}]}})
        while gpus > 0 and self.random.random() < 0.8:
            asked = min(gpus, self.random.choice([1, 1, 2, 4, 8]))
            gpus -= asked
            self.pod(f"run-{index}-{gpus}", asked, min(2 * asked, cpus // 4), 4, nodeName=name)

    def pod(self, name, gpus, cpus, memory, labels=None, namespace=None, **spec):
        resources = {"cpu": str(cpus), "memory": f"{memory}Gi", "nvidia.com/gpu": str(gpus)}
        uid = len(self.items)
        self.items.append({
            "apiVersion": "v1", "kind": "Pod",
            "metadata": {"name": name, "namespace": namespace or f"team-{uid % 20}", "uid": f"uid-{uid}",
                         "labels": labels or {"app": name}},
            "spec": {"containers": [{"name": "main", "image": "registry.invalid/app:1",
                                     "resources": {"requests": resources, "limits": resources}}], **spec},
            "status": {"phase": "Running" if "nodeName" in spec else "Pending"}})

    def application(self, index):
        """Pods that wait, of one application; returns how many."""
        kind = self.random.random()
        name = f"app-{index}"
        labels = {"app": name}
        same = {"labelSelector": {"matchLabels": labels}}
        if kind < 0.45:
            selector = {"nvidia.com/gpu.product": f"NVIDIA-{self.random.choice(MACHINES)[2]}"} if kind < 0.1 else {}
            self.pod(name, self.random.choice([1, 1, 1, 2, 4, 8]), self.random.choice([1, 2, 4, 8]), 8,
                     nodeSelector=selector)
            return 1
        if kind < 0.7:
            count = self.random.randint(2, 12)
            spread = [same | {"maxSkew": 1, "topologyKey": "topology.kubernetes.io/zone",
                              "whenUnsatisfiable": "DoNotSchedule"}]
            apart = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [
                same | {"topologyKey": "kubernetes.io/hostname"}]}}
            for member in range(count):
                self.pod(f"{name}-{member}", 1, 2, 8, labels=labels,
                         **({"topologySpreadConstraints": spread} if kind < 0.6 else {"affinity": apart}))
            return count
        if kind < 0.9:
            count = self.random.choice([2, 4, 8, 16, 32])
            namespace = f"team-{index % 20}"
            self.items.append({"apiVersion": "scheduling.x-k8s.io/v1alpha1", "kind": "PodGroup",
                               "metadata": {"name": name, "namespace": namespace}, "spec": {"minMember": count}})
            for member in range(count):
                self.pod(f"{name}-{member}", 8, 32, 64, labels=labels | {"scheduling.x-k8s.io/pod-group": name},
                         namespace=namespace)
            return count
        self.pod(name, self.random.choice([1, 8]), self.random.choice([16, 64, 300]), 64,
                 tolerations=[{"operator": "Exists"}], priority=self.random.choice([0, 0, 100]))
        return 1


def main():
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    nodes, pods = map(int, sys.argv[1:])
    cluster = Cluster(5)
    for index in range(nodes):
        cluster.node(index)
    waiting = 0
    while waiting < pods:
        waiting += cluster.application(waiting)
    json.dump({"apiVersion": "v1", "kind": "List", "items": cluster.items}, sys.stdout)


if __name__ == "__main__":
    main()
