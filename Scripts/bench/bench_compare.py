#!/usr/bin/env python3
"""Measures the time and memory of `berth compare`, for the made-up week with several times its jobs."""
import argparse
import itertools
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import time

sys.path.extend(
    str(pathlib.Path(__file__).resolve().parents[2] / name)
    for name in ["Scripts", "Scripts/generate", "e2e/harness"])
from made_up_week import draw_jobs, history


def most_nodes(text: str) -> int:
    nodes = json.loads(text)["nodes"]
    changes = [(node["startSeconds"], 1) for node in nodes] + [(node["endSeconds"], -1) for node in nodes]
    return max(itertools.accumulate(change for _, change in sorted(changes)))


def measure(berth: str, scale: int) -> str:
    jobs = draw_jobs(scale)
    text = history(jobs)
    with tempfile.TemporaryDirectory() as folder:
        week = pathlib.Path(folder, "week.json")
        week.write_text(text)
        start = time.monotonic()
        process = subprocess.Popen([berth, "compare", week], stdout=subprocess.DEVNULL)
        _, status, usage = os.wait4(process.pid, 0)
    if status != 0:
        sys.exit("berth compare has failed")
    return (f"| {most_nodes(text)} | {len(jobs)} | {time.monotonic() - start:.0f} "
            f"| {usage.ru_utime + usage.ru_stime:.0f} | {usage.ru_maxrss // 1024} |")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("berth", help="an optimised executable")
    parser.add_argument("--scales", type=int, nargs="+", default=[18, 220], help="multiples of the week's 100 jobs")
    options = parser.parse_args()
    print("| most nodes at once | jobs | time, s | CPU, s | memory, MiB |\n|--:|--:|--:|--:|--:|")
    for scale in options.scales:
        print(measure(options.berth, scale), flush=True)


if __name__ == "__main__":
    main()
