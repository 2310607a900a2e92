#!/usr/bin/env python3
"""Replays job lists through the controller's loop, and prints the waits of each and their geometric means.

The folder has the lists as NAME.csv.gz, and clusters.csv with the columns trace and nodes.
Further arguments go to `berth simulate jobs`, such as --declared-run-times.
"""
import argparse
import csv
import json
import pathlib
import resource
import statistics
import subprocess


def replay(berth: str, jobs: pathlib.Path, nodes: str, more: list[str]) -> list[float]:
    before = resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime
    command = [berth, "simulate", "jobs", "--jobs", str(jobs), "--nodes", nodes, "-o", "json", *more]
    report = json.loads(subprocess.check_output(command))
    total, estimates = report["total"], report["estimates"] or {}
    gangs = report["comparison"]["berth"] if "comparison" in report else {}
    return [
        total["meanWaitHours"], total["longestWaitHours"], total["meanSlowdown"],
        report["gpusInUseWhileJobsWaitPercent"] or 0, gangs.get("gangTimeInFewestRacksPercent") or 0,
        gangs.get("gangTimeInFewestBlocksPercent") or 0, estimates.get("withinPercent", 0),
        estimates.get("medianWidthHours", 0), estimates.get("medianErrorHours", 0),
        estimates.get("medianErrorOfMiddleHours", 0), resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime - before]


def show(name: str, figures: list[float]) -> None:
    places = [2, 0, 1, 1, 0, 0, 0, 1, 1, 1, 0]
    cells = [f"{figure:.{decimals}f}" for figure, decimals in zip(figures, places, strict=True)]
    print(f"| {name} | {' | '.join(cells)} |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    parser.add_argument("berth", help="an optimised executable")
    parser.add_argument("lists", type=pathlib.Path, help="the folder of the job lists")
    options, more = parser.parse_known_args()
    print("| list | mean wait, h | longest wait, h | slowdown | GPUs in use while jobs wait, % "
          "| gangs' GPU time in the fewest racks, % | in the fewest blocks, % "
          "| starts within their estimate, % | its median width, h | median error of the likely start, h "
          "| of the range's middle, h | CPU, s |")
    print("|---|--:|--:|--:|--:|--:|--:|--:|--:|--:|--:|--:|")
    rows = []
    for cluster in csv.DictReader((options.lists / "clusters.csv").read_text().splitlines()):
        rows.append(replay(options.berth, options.lists / f"{cluster['trace']}.csv.gz", cluster["nodes"], more))
        show(cluster["trace"], rows[-1])
    columns = zip(*rows, strict=True)
    show("geometric mean", [statistics.geometric_mean(column) if all(column) else 0 for column in columns])


if __name__ == "__main__":
    main()
