#!/usr/bin/env python3
"""Replays shuffled job lists on racks and on NVL72 cliques, with and without Berth's moves and loans.

The folder has helios.csv.gz, itp.csv.gz and philly.csv.gz. Half of the jobs resume. A restart costs 12 minutes.

  racks   8 nodes of 8 GPUs each, at 90 % load. A gang in more racks than it needs runs 10 % longer.
  nvl72   18 nodes of 4 GPUs each, 3 % of them broken, at 85 % load. Gangs are made 1, 2 or 4 times as large,
          and need one clique, or one for each segment of up to 16 nodes.
"""
import argparse
import concurrent.futures
import csv
import gzip
import json
import math
import os
import pathlib
import random
import statistics
import subprocess
import sys
import tempfile
from typing import NamedTuple

DAY = 86_400


class Fleet(NamedTuple):
    gpus: int
    domain_size: int
    broken: float
    load: float


FLEETS = {"racks": Fleet(8, 8, 0, 0.9), "nvl72": Fleet(4, 18, 0.03, 0.85)}


def write_world(name: str, trace: pathlib.Path, seed: int, folder: pathlib.Path) -> None:
    """Shuffles the trace's days, and sizes the cluster for the fleet's load."""
    with gzip.open(trace, "rt") as text:
        rows = list(csv.DictReader(text))
    fleet, chance, span = FLEETS[name], random.Random(seed), int(rows[-1]["submit_s"])
    days = [*chance.sample(range(span // DAY), span // DAY), span // DAY]
    users: dict[str, int] = {}
    jobs, work = ["submit_s,duration_s,gpus,user,segment,restartable"], 0
    for row in rows:
        day, second = divmod(int(row["submit_s"]), DAY)
        submit, duration, gpus, segment = days[day] * DAY + second, int(row["duration_s"]), int(row["gpus"]), 0
        if name == "nvl72" and gpus > 4:
            width = math.ceil(gpus / 4) * chance.choice((1, 2, 4))
            gpus, segment = 4 * width, width if width <= 16 else math.gcd(width, 16)
        user = users.setdefault(row["user"] or row["team"], len(users))
        jobs.append(f"{submit},{duration},{gpus},{user},{segment},{int(chance.random() < 0.5)}")
        work += gpus * min(duration, span - submit)
    count = round(work / span / fleet.load / fleet.gpus)
    working = [node for node in range(2 * count) if chance.random() >= fleet.broken][:count]
    nodes = ["node,domain,gpus", *(f"{node},{node // fleet.domain_size},{fleet.gpus}" for node in working)]
    (folder / "jobs.csv").write_text("\n".join(jobs))
    (folder / "nodes.csv").write_text("\n".join(nodes))


def replay(berth: pathlib.Path, fleet: str, trace: pathlib.Path, seed: int, settings: str) -> list[float]:
    with tempfile.TemporaryDirectory() as folder:
        write_world(fleet, trace, seed, pathlib.Path(folder))
        pathlib.Path(folder, "berth.yaml").write_text(settings)
        arguments = ["--jobs", "jobs.csv", "--node-list", "nodes.csv", "--config", "berth.yaml", "-o", "json"]
        report = json.loads(subprocess.check_output([berth.resolve(), "simulate", "jobs", *arguments], cwd=folder))
    delays = report["delays"]
    figures = [delays["perGPUHours"], delays["largeGangHours"] or 0, report["total"]["longestWaitHours"],
               delays["closePercent"], delays["restartsPer100Jobs"]]
    print(fleet, trace.name, seed, settings, figures, file=sys.stderr, flush=True)
    return figures


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("berth", type=pathlib.Path, help="an optimised executable")
    parser.add_argument("lists", type=pathlib.Path, help="the folder of the job lists")
    parser.add_argument("--seeds", type=int, nargs=3, default=[3, 3, 3], metavar=("HELIOS", "ITP", "PHILLY"),
                        help="how many shuffles of each list are replayed")
    parser.add_argument("--fleets", nargs="+", choices=list(FLEETS), default=list(FLEETS))
    options = parser.parse_args()
    traces = [options.lists / f"{name}.csv.gz" for name in ("helios", "itp", "philly")]
    print("| fleet | settings | delay per GPU, h | of gangs of 16 nodes or more, h | longest wait, h "
          "| in the fewest racks, % | restarts in 100 jobs |\n|---|---|--:|--:|--:|--:|--:|")
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        rows = {(fleet, title): [pool.submit(replay, options.berth, fleet, trace, seed + 1, settings)
                                 for trace, count in zip(traces, options.seeds, strict=True) for seed in range(count)]
                for fleet in options.fleets
                for title, settings in (("default", "queue: {}"), ("`moves: never`", "queue: {moves: never}"))}
        for (fleet, title), runs in rows.items():
            columns = list(zip(*(run.result() for run in runs), strict=True))
            hours = [f"{statistics.geometric_mean(column):.1f}" if all(column) else "-" for column in columns[:3]]
            shares = [f"{statistics.fmean(column):.1f}" for column in columns[3:]]
            print("|", " | ".join([fleet, title, *hours, *shares]), "|", flush=True)
    print(f"\nThe replays took {os.times().children_user:.0f} s of CPU.")


if __name__ == "__main__":
    main()
