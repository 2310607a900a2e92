#!/usr/bin/env python3
"""Measures how the CPU time and the output of `berth plan` grow when a cluster and its backlog grow ten times.

Prints one line for each shape of cluster. Exits with 1 if time or output grows more than 15 times, or if a run fails.
Needs an optimised build and Linux. `--write` keeps the input of the large runs, for a profiler.
"""

import argparse
import json
import os
import random
import resource
import subprocess
import sys
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path

sys.path.extend(str(Path(__file__).resolve().parents[2] / name) for name in ["Scripts", "e2e/harness"])
from harness.objects import HOST, Object, node

WORST_RATIO = 15
CPU_LIMIT_SECONDS = 60
DRIVER = "gpu.nvidia.com"
CONFIGURATION = "apiVersion: berth.dev/v1alpha1\nkind: BerthConfiguration\n"
POOLS = """\
pools:
- name: trainers
  instanceTypes: [p4d.24xlarge, p5.48xlarge, g5.12xlarge, g5.48xlarge, g6e.12xlarge]
  zones: [us-east-1a, us-east-1b, us-east-1c]
  maxNodes: 1000
"""
# The GPUs of the pods that run on one node. One node in six has a GPU left.
LOADS = [[8], [8], [4, 4], [4, 2, 2], [4, 2, 1], [2, 2, 1, 1, 1, 1]]


def pod(name: str, namespace: str, gpus: int, cpu: int = 4, memory_gib: int = 16, **spec: object) -> Object:
    amounts = {"cpu": str(cpu), "memory": f"{memory_gib}Gi"} | ({"nvidia.com/gpu": str(gpus)} if gpus else {})
    owner = {"apiVersion": "example.com/v1", "kind": "Run", "name": name, "uid": f"run-{name}", "controller": True}
    container = {"name": "main", "image": "none", "resources": {"requests": amounts, "limits": amounts}}
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": name, "namespace": namespace, "uid": f"{namespace}-{name}", "ownerReferences": [owner]},
        "spec": {"containers": [container], **spec},
        "status": {"phase": "Running" if "nodeName" in spec else "Pending"},
    }


def join(member: Object, gang: str, size: int, in_one_rack: bool = False) -> Object:
    annotations = {"berth.dev/pod-group": gang, "berth.dev/min-member": str(size)}
    if in_one_rack:
        annotations["berth.dev/topology-required"] = "rack"
    member["metadata"] |= {"labels": {"app": gang}, "annotations": annotations}
    member["spec"]["schedulingGates"] = [{"name": "berth.dev/placement"}]
    return member


def anti_affinity(app: str) -> Object:
    term = {"labelSelector": {"matchLabels": {"app": app}}, "topologyKey": HOST}
    return {"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}}


def spread(app: str) -> Object:
    rule = {"maxSkew": 1, "topologyKey": HOST, "whenUnsatisfiable": "DoNotSchedule"}
    return {"topologySpreadConstraints": [rule | {"labelSelector": {"matchLabels": {"app": app}}}]}


def device_object(kind: str, metadata: Object, spec: Object) -> Object:
    return {"apiVersion": "resource.k8s.io/v1", "kind": kind, "metadata": metadata, "spec": spec}


def published_gpus(nodes: int) -> list[Object]:
    """A DeviceClass, and eight GPUs for each node."""
    selectors = [{"cel": {"expression": f"device.driver == '{DRIVER}'"}}]
    items = [device_object("DeviceClass", {"name": DRIVER}, {"selectors": selectors})]
    for index in range(nodes):
        name = f"gpu-{index}"
        devices = [
            {
                "name": f"gpu-{card}",
                "capacity": {"memory": {"value": "80Gi"}},
                "attributes": {"type": {"string": "gpu"}, "uuid": {"string": f"GPU-{index:08x}-{card}"}},
            }
            for card in range(8)
        ]
        pool = {"name": name, "generation": 1, "resourceSliceCount": 1}
        spec = {"driver": DRIVER, "nodeName": name, "devices": devices, "pool": pool}
        items.append(device_object("ResourceSlice", {"name": name}, spec))
    return items


def device_request(count: int, selector: str = "") -> Object:
    exactly: Object = {"deviceClassName": DRIVER, "allocationMode": "ExactCount", "count": count}
    if selector:
        exactly["selectors"] = [{"cel": {"expression": selector}}]
    return {"devices": {"requests": [{"name": "gpu", "exactly": exactly}]}}


def template(name: str, namespace: str, count: int, selector: str = "") -> Object:
    metadata = {"name": name, "namespace": namespace}
    return device_object("ResourceClaimTemplate", metadata, {"spec": device_request(count, selector)})


def claiming(member: Object, **source: str) -> Object:
    member["spec"]["resourceClaims"] = [{"name": "gpus", **source}]
    member["spec"]["containers"][0]["resources"]["claims"] = [{"name": "gpus"}]
    return member


def allocated_claim(member: Object, cards: range) -> Object:
    metadata, where = member["metadata"], member["spec"]["nodeName"]
    results = [{"request": "gpu", "driver": DRIVER, "pool": where, "device": f"gpu-{card}"} for card in cards]
    term = {"matchFields": [{"key": "metadata.name", "operator": "In", "values": [where]}]}
    status = {
        "allocation": {"devices": {"results": results}, "nodeSelector": {"nodeSelectorTerms": [term]}},
        "reservedFor": [{"resource": "pods", "name": metadata["name"], "uid": metadata["uid"]}],
    }
    name = {"name": metadata["name"], "namespace": metadata["namespace"]}
    return device_object("ResourceClaim", name, device_request(len(cards))) | {"status": status}


def backlog(
    nodes: int,
    gangs: int | None = None,
    *,
    full: bool = True,
    priorities: bool = False,
    claims: bool = False,
    apart: bool = False,
) -> list[Object]:
    """Gangs of 1 to 32 pods wait, by default one for two nodes. A quarter of them require one rack."""
    chance = random.Random(1)
    levels = [0, 100, 1000] if priorities else [0]
    items = [node(index, 0 if claims else 8) for index in range(nodes)]
    if claims:
        items += published_gpus(nodes)
        items += [template(f"gpus-{count}", f"team-{team}", count) for team in range(20) for count in (2, 4, 8)]
    for index in range(nodes if full else 0):
        first = 0
        for count in chance.choice(LOADS):
            name = f"run-{index}-{first}"
            member = pod(name, f"team-{index % 20}", 0 if claims else count, 4 * count, nodeName=f"gpu-{index}")
            member["spec"]["priority"] = chance.choice(levels)
            items.append(member)
            if claims:
                items.append(allocated_claim(claiming(member, resourceClaimName=name), range(first, first + count)))
            first += count
    for index in range(nodes // 2 if gangs is None else gangs):
        name, size, gpus = f"job-{index}", chance.choice([1, 2, 2, 2, 4, 4, 8, 8, 16, 32]), chance.choice([2, 4, 8, 8])
        cpu, memory = gpus * chance.choice([4, 8, 11]), gpus * chance.choice([32, 64, 120])
        spec = {"priority": chance.choice(levels)} | (anti_affinity(name) if apart else {})
        in_one_rack = size <= 16 and chance.random() < 0.25
        for rank in range(size):
            member = pod(f"{name}-{rank}", f"team-{index % 20}", 0 if claims else gpus, cpu, memory, **spec)
            if claims:
                claiming(member, resourceClaimTemplateName=f"gpus-{gpus}")
            items.append(join(member, name, size, in_one_rack))
    return items


def node_selectors(nodes: int) -> list[Object]:
    """Each pod selects another label value, which no node has."""
    items = [node(index) for index in range(nodes)]
    items += [pod(f"run-{index}", "team-0", 4, nodeName=f"gpu-{index}") for index in range(nodes)]
    return items + [pod(f"trial-{i}", "team-1", 1, nodeSelector={"trial": f"t{i}"}) for i in range(nodes // 2)]


def preempting_gang(size: int) -> list[Object]:
    members = [pod(f"large-{rank}", "team-0", 4, priority=1000) for rank in range(size)]
    return backlog(1000, 0) + [join(member, "large", size) for member in members]


def replicas(rule: Callable[[str], Object], nodes: int) -> list[Object]:
    """Five pods of one application for each node, each with a label of its own, as in a StatefulSet."""
    items = [node(index) for index in range(nodes)]
    for index in range(5 * nodes):
        items.append(pod(f"store-{index}", "team-0", 1, **rule("store")))
        items[-1]["metadata"]["labels"] = {"app": "store", "statefulset.kubernetes.io/pod-name": f"store-{index}"}
    return items


def device_selectors(selectors: list[str], nodes: int) -> list[Object]:
    """One pod for each selector."""
    items = [node(index, 0) for index in range(nodes)] + published_gpus(nodes)
    for index, selector in enumerate(selectors):
        name = f"picky-{index}"
        items.append(template(name, "team-0", 1, selector))
        items.append(claiming(pod(name, "team-0", 0), resourceClaimTemplateName=name))
    return items


UUID = f"device.attributes['{DRIVER}'].uuid"
TEN = str(list(range(10)))


@dataclass(frozen=True)
class Shape:
    cluster: Callable[[int], list[Object]]
    # The size of the small run: nodes, unless the shape has 1,000 nodes and counts its waiting pods or gangs.
    size: int = 100
    configuration: str = CONFIGURATION


SHAPES = {
    "backlog": Shape(backlog),
    "backlog-priorities": Shape(partial(backlog, priorities=True)),
    "backlog-pools": Shape(backlog, configuration=CONFIGURATION + POOLS),
    "backlog-claims": Shape(partial(backlog, claims=True)),
    "backlog-anti-affinity": Shape(partial(backlog, apart=True)),
    "deep-backlog": Shape(partial(backlog, 1000), 500),
    "empty-cluster": Shape(partial(backlog, full=False)),
    "empty-anti-affinity": Shape(partial(backlog, full=False, apart=True)),
    "node-selectors": Shape(node_selectors),
    "preempting-gang": Shape(preempting_gang),
    "replicas-apart": Shape(partial(replicas, anti_affinity)),
    "replicas-spread": Shape(partial(replicas, spread)),
    "device-selectors": Shape(partial(device_selectors, [f"{UUID} != 'GPU-{index}'" for index in range(100)])),
    "costly-selector": Shape(partial(device_selectors, [f"{TEN}.all(a, {TEN}.all(b, {TEN}.all(c, {UUID} != '')))"])),
}


def measure(berth: str, shape: Shape, size: int, folder: Path) -> tuple[float, int] | None:
    """CPU seconds and bytes of JSON. None if there is no plan."""
    folder.mkdir(parents=True, exist_ok=True)
    cluster, configuration, plan = folder / "cluster.json", folder / "berth.yaml", folder / "plan.json"
    cluster.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": shape.cluster(size)}))
    configuration.write_text(shape.configuration)
    command = [berth, "plan", "-f", str(cluster), "--config", str(configuration), "-o", "json"]
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    with plan.open("wb") as output:
        result = subprocess.run(
            ["prlimit", f"--cpu={CPU_LIMIT_SECONDS}", *command],
            stdout=output,
            stderr=subprocess.DEVNULL,
            env=os.environ | {"AWS_EC2_METADATA_DISABLED": "true"},
            check=False,
        )
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    seconds = after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime
    # Exit code 3 means that some pods stay pending.
    return (seconds, plan.stat().st_size) if result.returncode in (0, 3) else None


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("berth", help="the executable")
    parser.add_argument("shapes", nargs="*", metavar="SHAPE", help=f"default: all of {', '.join(SHAPES)}")
    parser.add_argument("--write", type=Path, metavar="FOLDER", help="keep inputs and plans here")
    arguments = parser.parse_args()
    if unknown := set(arguments.shapes) - set(SHAPES):
        parser.error(f"unknown shapes: {', '.join(sorted(unknown))}")
    print(f"{'shape':22} {'size':>5} {'CPU s':>6} {'at 10x':>7} {'ratio':>6} {'MB out':>7} {'at 10x':>7} {'ratio':>6}")
    is_linear = True
    with tempfile.TemporaryDirectory() as scratch:
        for name in arguments.shapes or SHAPES:
            shape, folder = SHAPES[name], (arguments.write or Path(scratch)) / name
            small, large = (measure(arguments.berth, shape, shape.size * times, folder) for times in (1, 10))
            if small is None or large is None:
                print(f"{name:22} {shape.size:5} no plan within {CPU_LIMIT_SECONDS} s", flush=True)
                is_linear = False
                continue
            time_ratio, output_ratio = large[0] / small[0], large[1] / small[1]
            is_linear = is_linear and max(time_ratio, output_ratio) <= WORST_RATIO
            print(
                f"{name:22} {shape.size:5} {small[0]:6.2f} {large[0]:7.2f} {time_ratio:6.1f}"
                f" {small[1] / 1e6:7.2f} {large[1] / 1e6:7.2f} {output_ratio:6.1f}",
                flush=True,
            )
    return 0 if is_linear else 1


if __name__ == "__main__":
    sys.exit(main())
