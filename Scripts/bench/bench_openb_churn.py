#!/usr/bin/env python3
"""Lets openb's pods come and go on several clusters, and prints the table of docs/benchmarks.md.

Each cell has the GPUs of the nodes in use for each allocated GPU, and in brackets the refused GPUs in percent.
"""
import argparse
import concurrent.futures
import csv
import functools
import json
import pathlib
import random
import statistics
import subprocess
import tempfile
from typing import NamedTuple

Row = dict[str, str]
Figures = dict[str, dict[str, float]]
POLICIES = ("berth", "fewest-gpus", "most-allocated", "best-fit", "fgd")
EQUAL_NODE = {"cpu_milli": "96000", "memory_mib": "1100000", "gpu": "8", "model": "A100"}


class World(NamedTuple):
    nodes: str
    pods: str
    load: int


WORLDS = [World(nodes, pods, load) for load in (60, 95) for nodes in ("equal", "mixed") for pods in ("whole", "shared")]


def read(path: pathlib.Path) -> list[Row]:
    with path.open() as file:
        return list(csv.DictReader(file))


def write(path: pathlib.Path, rows: list[Row]) -> str:
    with path.open("w") as file:
        writer = csv.DictWriter(file, list(rows[0]))
        writer.writeheader()
        writer.writerows(rows)
    return str(path)


def replay(options: argparse.Namespace, world: World, seed: int) -> Figures:
    nodes = random.Random(seed).sample(read(options.traces / "openb_node_list_gpu_node.csv"), options.nodes)
    pods = read(options.traces / f"openb_pod_list_{options.trace}.csv")
    if world.nodes == "equal":
        nodes = [node | EQUAL_NODE for node in nodes]
        pods = [pod | {"gpu_spec": ""} for pod in pods]
    if world.pods == "whole":
        pods = [pod | {"gpu_milli": "1000"} for pod in pods]
    with tempfile.TemporaryDirectory() as folder:
        command = [options.berth_loop, "openb", "--load", str(world.load), "--seed", str(seed), "-o", "json",
                   "--nodes", write(pathlib.Path(folder, "nodes.csv"), nodes),
                   "--pods", write(pathlib.Path(folder, "pods.csv"), pods)]
        figures: Figures = json.loads(subprocess.check_output(command))["policies"]
    return figures


def cell(runs: list[Figures], policy: str) -> str:
    occupied = statistics.mean(run[policy]["occupiedPerAllocated"] for run in runs)
    refused = statistics.mean(run[policy]["refusedPercent"] for run in runs)
    return f"{occupied:.3f}" + (f" ({refused:.1f})" if refused >= 0.05 else "")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("berth_loop", help="an optimised berth-loop")
    parser.add_argument("traces", type=pathlib.Path, help="the folder with openb's node and pod lists")
    parser.add_argument("--trace", default="default")
    parser.add_argument("--nodes", type=int, default=40)
    parser.add_argument("--seeds", type=int, default=10, help="how many")
    options = parser.parse_args()
    print(f"| nodes, GPUs, load | {' | '.join(POLICIES)} |\n|---|{'--:|' * len(POLICIES)}")
    everything: list[Figures] = []
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        for world in WORLDS:
            runs = list(pool.map(functools.partial(replay, options, world), range(1, options.seeds + 1)))
            everything += runs
            cells = " | ".join(cell(runs, policy) for policy in POLICIES)
            print(f"| {world.nodes}, {world.pods}, {world.load} % | {cells} |", flush=True)
    print(f"| **all** | {' | '.join(cell(everything, policy) for policy in POLICIES)} |")


if __name__ == "__main__":
    main()
