#!/usr/bin/env python3
"""Replays job lists with a guarantee for each team, and compares each team's mean delay with that on its own cluster.

The folder has helios.csv.gz and philly.csv.gz. The users of helios are dealt out to four teams. A share is whole nodes
in proportion to the team's GPU time, and holds its largest job. A team is worse off if its mean delay is higher by
ten minutes and by a tenth.
"""
import argparse
import collections
import csv
import gzip
import math
import pathlib
import statistics
import subprocess
import tempfile
from typing import NamedTuple

NODES = {"helios": 90, "philly": 130}


class Job(NamedTuple):
    job: int
    team: str
    submit_s: int
    duration_s: int
    gpus: int


def read(trace: pathlib.Path, days: float) -> list[Job]:
    with gzip.open(trace, "rt") as text:
        rows = [row for row in csv.DictReader(text) if int(row["submit_s"]) < days * 86_400]
    users = {user: str(index % 4) for index, user in enumerate(sorted({row["user"] for row in rows}))}
    has_teams = any(row["team"] for row in rows)
    return [Job(number, "team-" + (row["team"].lower() or "unknown" if has_teams else users[row["user"]]),
                int(row["submit_s"]), int(row["duration_s"]), int(row["gpus"])) for number, row in enumerate(rows)]


def node_shares(jobs: list[Job], nodes: int) -> dict[str, int]:
    work, shares = collections.Counter[str](), collections.Counter[str]()
    for job in jobs:
        work[job.team] += job.gpus * job.duration_s
        shares[job.team] = max(shares[job.team], math.ceil(job.gpus / 8))
    while shares.total() < nodes:
        shares[max(work, key=lambda team: work[team] / shares[team])] += 1
    return shares


def replay(berth: pathlib.Path, jobs: list[Job], shares: dict[str, int],
           flags: list[str]) -> tuple[dict[int, float], int]:
    """The delay of each job in hours, and the number of evictions."""
    guarantees = ", ".join(f"{team}: {8 * count}" for team, count in shares.items())
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        (folder / "jobs.csv").write_text("\n".join(",".join(map(str, row)) for row in [Job._fields, *jobs]))
        (folder / "berth.yaml").write_text(f"queue: {{guarantees: {{{guarantees}}}}}")
        subprocess.run([berth.resolve(), "simulate", "jobs", "--jobs", "jobs.csv", "--nodes", str(sum(shares.values())),
                        "--config", "berth.yaml", "--schedule", "runs.csv", *flags],
                       cwd=folder, check=True, stdout=subprocess.DEVNULL)
        runs = list(csv.DictReader((folder / "runs.csv").read_text().splitlines()))
    ends = {int(run["job"]): float(run["end"]) for run in sorted(runs, key=lambda run: float(run["end"]))}
    return {job.job: (ends[job.job] - job.submit_s - job.duration_s) / 3600 for job in jobs}, len(runs) - len(jobs)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("berth", type=pathlib.Path, help="an optimised executable")
    parser.add_argument("lists", type=pathlib.Path, help="the folder of the job lists")
    parser.add_argument("--days", type=float, default=math.inf, help="replay only the first days of each list")
    parser.add_argument("--take-back-seconds", help="how long guaranteed work waits before it evicts borrowers")
    options = parser.parse_args()
    flags = ["--take-back-seconds", options.take_back_seconds] if options.take_back_seconds else []
    print("| list | teams worse off | mean delay, h | on their own clusters, h | longest delay, h "
          "| evictions in 100 jobs |\n|---|--:|--:|--:|--:|--:|")
    for name, nodes in NODES.items():
        jobs = read(options.lists / f"{name}.csv.gz", options.days)
        shares = node_shares(jobs, nodes)
        delays, evictions = replay(options.berth, jobs, shares, flags)
        private, worse = list[float](), 0
        for team, count in shares.items():
            alone, _ = replay(options.berth, [job for job in jobs if job.team == team], {team: count}, flags)
            mean = statistics.fmean(alone.values())
            worse += statistics.fmean(delays[job] for job in alone) > max(mean + 1 / 6, mean * 1.1)
            private += alone.values()
        print(f"| {name} | {worse} of {len(shares)} | {statistics.fmean(delays.values()):.1f} "
              f"| {statistics.fmean(private):.1f} | {max(delays.values()):.0f} | {100 * evictions / len(jobs):.1f} |",
              flush=True)


if __name__ == "__main__":
    main()
