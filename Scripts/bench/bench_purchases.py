#!/usr/bin/env python3
"""Compares what `berth plan` buys for random pods with the optimum that HiGHS proves. Needs scipy.

The pool has all sizes of g5, g6, g6e, p4d and p5 from the catalogue, on demand. Pods have 1, 2, 4 or 8 GPUs; some need
many cores, and some a large GPU. The optimum lets a gang share nodes and mix types.
Exits with 1 if the purchases for single pods are more than 2 % above it on average.
"""

import argparse
import json
import random
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from statistics import mean
from typing import Any, NamedTuple

import numpy
from scipy.optimize import LinearConstraint, milp

sys.path.append(str(Path(__file__).resolve().parents[2] / "Scripts"))
from generate_catalog import TABLE

FAMILIES = ("g5.", "g6.", "g6e.", "p4d.", "p5.")
# The name, the most pods of one shape, and the share of the shapes that are gangs.
KINDS = [("few single pods", 4, 0.0), ("many single pods", 60, 0.0), ("half in gangs", 8, 0.5), ("small gangs", 4, 1.0)]
# GPUs, cores and GiB; or the number of pods of each shape.
Amounts = tuple[int, ...]


class Machine(NamedTuple):
    name: str
    allocatable: Amounts
    price: float


class Shape(NamedTuple):
    requests: Amounts
    families: tuple[str, ...]
    pods: int


def read_machines() -> list[Machine]:
    rows = [line.split() for line in TABLE.read_text().splitlines()]
    return [
        Machine(row[1], (int(row[4]), int(row[6]) - 1, int(int(row[7]) / 1024 * 0.85)), int(row[9]) / 1e6)
        for row in rows
        if len(row) > 9 and row[1].startswith(FAMILIES)
    ]


def draw_shape(gpus: int, most: int, dice: random.Random) -> Shape:
    requests = (gpus, min(180, gpus * dice.choice([2, 4, 8, 11, 20, 30])), gpus * dice.choice([8, 16, 32, 64]))
    return Shape(requests, FAMILIES[dice.choice([0, 0, 0, 2, 3]) :], dice.randint(1, most))


def fillings(name: str, free: Amounts, shapes: list[Shape]) -> Iterator[Amounts]:
    """Every way to put pods on one machine."""
    if not shapes:
        yield ()
        return
    requests, families, pods = shapes[0]
    pairs = list(zip(free, requests, strict=True))
    most = min(pods, *(have // need for have, need in pairs)) if name.startswith(families) else 0
    for count in range(most + 1):
        for rest in fillings(name, tuple(have - count * need for have, need in pairs), shapes[1:]):
            yield count, *rest


def optimum(machines: list[Machine], shapes: list[Shape]) -> float:
    prices = {
        filling: machine.price
        for machine in sorted(machines, key=lambda machine: -machine.price)
        for filling in fillings(machine.name, machine.allocatable, shapes)
    }
    cover = LinearConstraint(numpy.array(list(prices)).T, lb=[shape.pods for shape in shapes])
    return float(milp(list(prices.values()), constraints=cover, integrality=1, options={"mip_rel_gap": 0}).fun)


def job(number: int, shape: Shape, is_gang: bool, machines: list[Machine]) -> dict[str, Any]:
    gpus, cores, gibibytes = shape.requests
    types = [machine.name for machine in machines if machine.name.startswith(shape.families)]
    terms = [{"matchExpressions": [{"key": "node.kubernetes.io/instance-type", "operator": "In", "values": types}]}]
    limits = {"nvidia.com/gpu": gpus, "cpu": cores, "memory": f"{gibibytes}Gi"}
    template = {
        "metadata": {"annotations": {"berth.dev/min-member": str(shape.pods)} if is_gang else {}},
        "spec": {
            "restartPolicy": "Never",
            "containers": [{"name": "main", "image": "app:1", "resources": {"limits": limits}}],
            "affinity": {
                "nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": terms}}
            },
        },
    }
    spec = {"parallelism": shape.pods, "completions": shape.pods, "template": template}
    return {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": f"job-{number}"}, "spec": spec}


def planned_price(berth: str, machines: list[Machine], jobs: list[dict[str, Any]]) -> float:
    """Infinite if a pod gets no node."""
    pool = {
        "name": "gpus",
        "instanceTypes": [machine.name for machine in machines],
        "zones": ["us-east-1a"],
        "capacityTypes": ["on-demand"],
        "overlays": [
            {"instanceTypes": [name], "allocatable": {"cpu": amounts[1], "memory": f"{amounts[2]}Gi"}}
            for name, amounts, _ in machines
        ],
    }
    with tempfile.TemporaryDirectory() as folder:
        configuration = Path(folder, "berth.yaml")
        configuration.write_text(json.dumps({"pools": [pool]}))
        command = [berth, "plan", "-f", "-", "--config", str(configuration), "-o", "json"]
        objects = json.dumps({"apiVersion": "v1", "kind": "List", "items": jobs})
        plan = json.loads(subprocess.run(command, input=objects, text=True, capture_output=True, timeout=300).stdout)
    return float("inf" if plan["unserved"] else plan["bill"]["pricePerHourUSD"])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("berth", help="the executable")
    parser.add_argument("--seeds", type=int, default=25, help="plans for each row")
    options = parser.parse_args()
    machines, failed = read_machines(), False
    print("| pods | above the optimum, % | at worst, % | exact |\n|---|--:|--:|--:|")
    for kind, most, gang_share in KINDS:
        gaps = []
        for seed in range(options.seeds):
            dice = random.Random(f"{kind} {seed}")
            sizes = dice.choices([1, 2, 4, 8], [5, 3, 2, 1], k=dice.randint(3, 7))
            shapes = [draw_shape(gpus, most, dice) for gpus in sizes]
            jobs = [
                job(number, shape, shape.pods > 1 and dice.random() < gang_share, machines)
                for number, shape in enumerate(shapes)
            ]
            gaps.append(100 * (planned_price(options.berth, machines, jobs) / optimum(machines, shapes) - 1))
        print(f"| {kind} | {mean(gaps):.1f} | {max(gaps):.1f} | {sum(gap < 0.01 for gap in gaps)} |", flush=True)
        failed |= gang_share == 0 and mean(gaps) > 2
    return int(failed)


if __name__ == "__main__":
    sys.exit(main())
