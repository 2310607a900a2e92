#!/usr/bin/env python3
"""Prints the controller's dollars per useful GPU-hour in `berth simulate spot`, relative to the best of its baselines.

Each cell is the mean of the seeds, and the worst one. Below 1 is better.
"""
import argparse
import concurrent.futures
import json
import os
import statistics
import subprocess
from typing import Any

BASELINES = ("greedy", "per-group-backoff", "offering-cache")


def markets(berth: str, traces: str, policy: str, seed: int, flags: list[str]) -> dict[str, Any]:
    command = [berth, "simulate", "spot", "--traces", traces, "--policy", policy, "--seed", str(seed), "-o", "json"]
    return dict(json.loads(subprocess.check_output(command + flags))["markets"])


def ratios(berth: str, traces: str, seed: int, flags: list[str]) -> dict[str, tuple[float, int]]:
    """For each market, the ratio and the number of the controller's late jobs."""
    own, *others = (markets(berth, traces, policy, seed, flags) for policy in ("berth", *BASELINES))
    price = "dollarsPerUsefulGPUHour"
    return {name: (found[price] / min(other[name][price] for other in others), found["jobs"] - found["finishedInTime"])
            for name, found in own.items()}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("berth", help="an optimised executable")
    parser.add_argument("traces", help="the folder of the spot traces")
    parser.add_argument("--seeds", type=int, default=5)
    options = parser.parse_args()
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        jobs = [[pool.submit(ratios, options.berth, options.traces, seed + 1, flags) for seed in range(options.seeds)]
                for flags in ([], ["--without-notices"])]
    columns = [[job.result() for job in column] for column in jobs]
    print("| trace | with notices | without notices | late jobs |\n|---|--:|--:|--:|")
    for name in columns[0][0]:
        cells = [[run[name][0] for run in column] for column in columns]
        late = sum(run[name][1] for column in columns for run in column)
        print(f"| {name} | " + " | ".join(f"{statistics.mean(c):.2f} ({max(c):.2f})" for c in cells) + f" | {late} |")


if __name__ == "__main__":
    main()
