#!/usr/bin/env python3
"""Serves ten models for five days on the markets of bench_bill.py, with default settings and no disruption budgets.

A replica has 1 to 8 GPUs. A machine pulls an image in 180 s, and a replica loads its model in 300 s. The load is an
hour of an inference trace, smoothed and stretched to a day. The autoscaler aims at 80 % use, and scales in five minutes
late. A seed chooses the services' sizes and hours, and where the market begins. Each row is the mean of the seeds.
Then one service of 2, 3 or 6 replicas of one GPU runs alone, on machines with eight GPUs.
Exits with 1 if a move leaves a service without a ready replica.
"""
import argparse
import csv
import gzip
import json
import math
import random
import statistics
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Iterable, Iterator
from pathlib import Path

from bench_bill import DAY, MARKETS, TICK, read_zones, write_market

END: int = 5 * DAY
# The GPUs of a replica, and the replicas that the peak needs. 0 stands for a service with always one replica.
SERVICES: list[tuple[int, int]] = [(1, 0), (2, 0), (1, 2), (2, 2), (4, 2), (1, 6), (2, 6), (8, 3), (4, 8), (1, 24)]
CREDIT: str = ("Spot traces: github.com/skypilot-org/spot-traces (Wu et al., NSDI 2024). "
               "Load: Azure LLM inference trace 2023 (Patel et al., CC-BY 4.0).")


def read_day(path: Path) -> list[float]:
    """The load in each tick of a day, as a share of its peak."""
    with gzip.open(path, "rt") as text:
        clocks = [row["TIMESTAMP"].split()[1].split(":") for row in csv.DictReader(text)]
    times = [int(hour) * 3600 + int(minute) * 60 + float(second) for hour, minute, second in clocks]
    ticks = DAY // TICK
    counts = Counter(int((time - times[0]) / (times[-1] - times[0]) * ticks) % ticks for time in times)
    loads = [sum((24 - abs(gap)) * counts[(tick + gap) % ticks] for gap in range(-23, 24)) for tick in range(ticks)]
    return [load / max(loads) for load in loads]


def demand_rows(days: list[list[float]], seed: int) -> Iterator[str]:
    dice = random.Random(seed)
    for service, (_, peak) in enumerate(SERVICES):
        day, shift, size = days[dice.random() >= 0.5], int(dice.random() * 72), peak * (0.7 + 0.6 * dice.random())
        loads = [size * day[(tick + shift) % len(day)] for tick in range(END // TICK)]
        last = None
        for tick, load in enumerate(loads):
            wanted = max(2 if peak else 1, math.ceil(max(load, loads[max(0, tick - 1)]) / 0.8))
            counts = f"{wanted},{max(1, math.ceil(load))}"
            if counts != last:
                yield f"{tick * TICK},{service},{counts}\n"
            last = counts


def replay(berth: str, gpu_counts: list[int], demand: Iterable[str], zones: list[list[int]], seed: int) -> list[float]:
    length = min(map(len, zones))
    ticks = [(int(seed * 0.381966 * length) + tick) % length for tick in range(END // TICK + 2)]
    rows = [f"{service},{gpus},180,300,{END}\n" for service, gpus in enumerate(gpu_counts)]
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        write_market([[zone[tick] for tick in ticks] for zone in zones], folder)
        (folder / "services.csv").write_text("service,gpus,pull_s,load_s,end_s\n" + "".join(rows))
        (folder / "demand.csv").write_text("from_s,service,wanted,needed\n" + "".join(demand))
        command = [berth, "simulate", "services", "--services", f"{name}/services.csv", "--demand",
                   f"{name}/demand.csv", "--config", f"{name}/berth.yaml", "--spot", name, "-o", "json"]
        report = json.loads(subprocess.run(command, capture_output=True, check=True).stdout)
    total = report["total"]
    return [total["darkMinutesPerDay"], total["darkMinutesPerDayByMoves"], total["readyPercent"],
            100 * total["usd"] / report["withoutSpot"]["usd"]]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    parser.add_argument("berth", help="an optimised executable")
    parser.add_argument("requests", type=Path, help="the folder with azure-llm-{code,conversation}-2023.csv.gz")
    parser.add_argument("traces", type=Path, help="the folder of the spot traces")
    parser.add_argument("--seeds", type=int, nargs="+", default=[0, 1, 2])
    options = parser.parse_args()
    days = [read_day(options.requests / f"azure-llm-{name}-2023.csv.gz") for name in ("code", "conversation")]
    print("| services | market | minutes a day without a ready replica | through moves | ready, % "
          "| cost, % of on demand |")
    print("|---|---|--:|--:|--:|--:|")
    is_harmful = False
    for replicas in (None, 2, 3, 6):
        for market in MARKETS:
            zones = read_zones(options.traces, market)
            rows = [replay(options.berth, [1], [f"0,0,{replicas},{replicas}\n"], zones, seed) if replicas else
                    replay(options.berth, [gpus for gpus, _ in SERVICES], demand_rows(days, seed), zones, seed)
                    for seed in options.seeds]
            cells = [f"{statistics.mean(column):.1f}" for column in zip(*rows, strict=True)]
            print(f"| {f'one of {replicas}' if replicas else 'ten'} | {market} | {' | '.join(cells)} |", flush=True)
            is_harmful |= any(row[1] > 0 for row in rows)
    print(CREDIT)
    return int(is_harmful)


if __name__ == "__main__":
    sys.exit(main())
