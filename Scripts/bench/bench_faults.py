#!/usr/bin/env python3
"""Replays a job list under a trace of faults for many seeds, and prints what memory and spares save.

One seed has only about 20 interruptions of large gangs, which is mostly chance. Further arguments go to
`berth simulate jobs`, such as --jobs, --nodes, --faults and --servers.
"""
import argparse
import json
import math
import statistics
import subprocess
from typing import Any

TRIALS = {"withoutMemory": "without memory", "withMemory": "with memory", "withSpares": "with memory and spares"}
LARGE = ["33-64", "65+"]


def figures(sizes: dict[str, Any]) -> list[float]:
    large = [sizes[size] for size in LARGE if size in sizes]
    return [
        sum(size["interruptions"] for size in large), sum(size["lostGPUHours"] for size in large),
        sizes["all"]["interruptions"], sizes["all"]["lostGPUHours"], sizes["all"]["meanWaitHours"]]


def cell(values: list[float], base: list[float]) -> str:
    """The mean, and its change with the standard error. Both lists have the same seeds."""
    mean, base_mean = statistics.mean(values), statistics.mean(base)
    text = f"{mean:,.0f}" if mean >= 100 else f"{mean:.3g}"
    if values is base or base_mean == 0 or len(values) < 2:
        return text
    residuals = [value - other * mean / base_mean for value, other in zip(values, base, strict=True)]
    error = statistics.stdev(residuals) / math.sqrt(len(values)) / base_mean
    return f"{text} ({100 * (mean / base_mean - 1):+.0f} ± {100 * error:.0f} %)"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    parser.add_argument("berth", help="an optimised executable")
    parser.add_argument("--seeds", type=int, default=20, help="replay the seeds from 1 to this")
    options, more = parser.parse_known_args()
    command = [options.berth, "simulate", "jobs", "-o", "json", *more, "--seed"]
    replays = [json.loads(subprocess.check_output([*command, str(seed)])) for seed in range(1, options.seeds + 1)]
    columns = {
        trial: [list(column) for column in zip(*(figures(replay["replays"][trial]) for replay in replays), strict=True)]
        for trial in TRIALS}
    print("| | interruptions of gangs above 32 GPUs | their lost GPU-hours | all interruptions | all lost GPU-hours "
          "| mean wait, h |")
    print("|---|--:|--:|--:|--:|--:|")
    for trial, title in TRIALS.items():
        cells = [cell(values, base) for values, base in zip(columns[trial], columns["withoutMemory"], strict=True)]
        print(f"| {title} | {' | '.join(cells)} |")


if __name__ == "__main__":
    main()
