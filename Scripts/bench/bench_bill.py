#!/usr/bin/env python3
"""Prices job lists on three spot markets through the controller's loop, with default settings.

A machine has 8 GPUs, costs 8 USD an hour on spot and 22 on demand, and boots in 5 minutes. The jobs are those of a
list's first 10 days, at most 4 days long, thinned to about 20 machines. The ideal bill starts every job at once,
packs perfectly, boots nothing, loses no work, and is on spot whenever any zone has a machine.
"""
import argparse
import csv
import gzip
import json
import math
import pathlib
import statistics
import subprocess
import tempfile
import time
from itertools import pairwise
from typing import Any

SPOT_USD, ON_DEMAND_USD, TICK, DAY = 8, 22, 300, 86400
# The traces of each market's zones, and the factor on their counts. The calm zones always have 16 machines.
MARKETS: dict[str, tuple[list[str], int]] = {
    "calm": ([], 1),
    "mixed": ([f"preemption-4node-{zone}" for zone in ("us-east-1f", "us-east-2a", "us-west-2c")], 4),
    "stormy": ([f"availability-16node-{zone}" for zone in ("us-east-2b", "us-west-2a", "us-west-2c")], 1),
}
CREDIT = "Spot traces: github.com/skypilot-org/spot-traces (Wu et al., NSDI 2024). Job lists: see docs/benchmarks.md."

Job = tuple[int, int, int, str]  # submission, duration, GPUs, owner


def read_jobs(path: pathlib.Path) -> list[Job]:
    with gzip.open(path, "rt") as text:
        rows = [row for row in csv.DictReader(text) if int(row["submit_s"]) < 10 * DAY]
    jobs = [(int(row["submit_s"]), min(int(row["duration_s"]), 4 * DAY), int(row["gpus"]), row["user"] or row["team"])
            for row in rows]
    return jobs[::max(1, round(sum(seconds * gpus for _, seconds, gpus, _ in jobs) / (10 * DAY * 160)))]


def read_zones(traces: pathlib.Path, market: str) -> list[list[int]]:
    names, factor = MARKETS[market]
    counts = [json.loads((traces / f"{name}.json").read_text())["data"] for name in names] or [[16]] * 3
    return [[factor * count for count in zone] for zone in counts]


def ideal_usd(jobs: list[Job], zones: list[list[int]]) -> float:
    changes: list[tuple[int, float]] = []
    for start, seconds, gpus, _ in jobs:
        machines = gpus / 8 if gpus <= 8 else math.ceil(gpus / 8)
        changes += [(start, machines), (start + seconds, -machines)]
    changes += [(tick, 0) for tick in range(0, max(changes)[0], TICK)]
    needed = usd = 0.0
    for (start, more), (end, _) in pairwise(sorted(changes)):
        needed += more
        spot = min(needed, sum(zone[start // TICK % len(zone)] for zone in zones))
        usd += (end - start) / 3600 * (spot * SPOT_USD + (needed - spot) * ON_DEMAND_USD)
    return usd


def simulate(berth: str, jobs: list[Job], zones: list[list[int]], has_try: bool = False,
             **columns: int) -> dict[str, Any]:
    """The report of a replay. Each further column has one value for all jobs."""
    rows = [("submit_s", "duration_s", "gpus", "user", *columns), *((*job, *columns.values()) for job in jobs)]
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        (folder / "jobs.csv").write_text("".join(",".join(map(str, row)) + "\n" for row in rows))
        write_market(zones, folder, has_try)
        command = [berth, "simulate", "jobs", "--jobs", f"{folder}/jobs.csv", "--config", f"{folder}/berth.yaml",
                   "--spot", name, "-o", "json"]
        report: dict[str, Any] = json.loads(subprocess.run(command, capture_output=True, check=True).stdout)
    return report


def write_market(zones: list[list[int]], folder: pathlib.Path, has_try: bool = False) -> None:
    for number, zone in enumerate(zones):
        (folder / f"z{number}.json").write_text(json.dumps({"metadata": {"gap_seconds": TICK}, "data": zone}))
    prices = [{"instanceType": "box", "capacityType": kind, "usdPerHour": usd}
              for kind, usd in (("spot", SPOT_USD), ("on-demand", ON_DEMAND_USD))]
    pool = {"name": "gpus", "instanceTypes": ["box"], "zones": ["z0", "z1", "z2"], "bootSeconds": 300,
            "prices": prices, "machineTypes": [{"name": "box", "cpu": 96, "memoryMiB": 1048576, "deviceCount": 8}]}
    settings = {"apiVersion": "berth.dev/v1alpha1", "kind": "BerthConfiguration", "pools": [pool],
                "capacity": {"trySpotOnce": has_try}}
    (folder / "berth.yaml").write_text(json.dumps(settings))


def replay(berth: str, jobs: list[Job], zones: list[list[int]]) -> list[float]:
    began = time.monotonic()
    report = simulate(berth, jobs, zones)
    bill = report["bill"]
    figures = [bill[key] for key in ("onSpotPercent", "idlePercent", "repeatedPercent", "meanDelayMinutes")]
    ratios = [bill["usd"] / ideal_usd(jobs, zones), bill["usd"] / report["billWithoutSpot"]["usd"]]
    return [*ratios, *figures, time.monotonic() - began]


def show(name: str, rows: list[list[float]]) -> None:
    """Prints the geometric means of the two ratios, and the arithmetic means of the other figures."""
    columns = list(zip(*rows, strict=True))
    cells = [f"{statistics.geometric_mean(column):.2f}" for column in columns[:2]]
    cells += [f"{statistics.mean(column):.0f}" for column in columns[2:]]
    print(f"| {name} | {' | '.join(cells)} |", flush=True)


def read_options(description: str) -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=description, allow_abbrev=False)
    parser.add_argument("berth", help="an optimised executable")
    parser.add_argument("lists", type=pathlib.Path, help="the folder of the job lists, as NAME.csv.gz")
    parser.add_argument("traces", type=pathlib.Path, help="the folder of the spot traces")
    return parser.parse_args()


def main() -> None:
    options = read_options(__doc__)
    lists = {path.name.removesuffix(".csv.gz"): read_jobs(path) for path in sorted(options.lists.glob("*.csv.gz"))}
    print("| market | times the ideal bill | times the bill without spot | on spot, % | idle, % | repeated, % "
          "| a job's mean delay, min | replay, s |")
    print("|---|--:|--:|--:|--:|--:|--:|--:|")
    rows: list[list[float]] = []
    for market in MARKETS:
        for name, jobs in lists.items():
            rows.append(replay(options.berth, jobs, read_zones(options.traces, market)))
            show(f"{market}, {name}", rows[-1:])
        show(f"**{market}**", rows[-len(lists):])
    show("**all**", rows)
    print(CREDIT)


if __name__ == "__main__":
    main()
