#!/usr/bin/env python3
"""Prices job lists on demand, on machines of several sizes, beside a model of a plain autoscaler.

That autoscaler moves nothing. It puts a job on the fullest machine in use that has room, or else on a machine of the
cheapest size that fits, and keeps an empty one for five minutes. The jobs are those of a list's first four days with up
to 16 GPUs, at most two days long, thinned to about 40 GPUs in use. Each cell is Berth's bill divided by the plain one.
"""
import csv
import gzip
import json
import pathlib
import subprocess
import tempfile
from dataclasses import dataclass, field

from bench_bill import DAY, read_options

BOOT_SECONDS: int = 300
IDLE_SECONDS: int = 300
# USD per hour by GPUs. AWS's list prices in us-east-1; Google's A2 has one price for each GPU.
FLEETS: dict[str, dict[int, float]] = {
    "g5": {1: 1.006, 4: 5.672, 8: 16.288},
    "a2": {1: 3.67, 2: 7.34, 4: 14.68, 8: 29.36},
    "p4d": {8: 21.96},
}

Job = tuple[int, int, int]  # submission, duration, GPUs


@dataclass
class Machine:
    gpus: int
    ordered: int
    gpus_until: list[tuple[int, int]] = field(default_factory=list)

    def used(self, now: int) -> int:
        return sum(gpus for gpus, end in self.gpus_until if end > now)

    @property
    def deleted(self) -> int:
        return IDLE_SECONDS + max(end for _, end in self.gpus_until)


def read_jobs(path: pathlib.Path) -> list[Job]:
    with gzip.open(path, "rt") as text:
        rows = [(int(row["submit_s"]), int(row["duration_s"]), int(row["gpus"])) for row in csv.DictReader(text)]
    jobs = [(start, min(seconds, 2 * DAY), gpus) for start, seconds, gpus in rows if start < 4 * DAY and gpus <= 16]
    return jobs[::max(1, round(sum(seconds * gpus for _, seconds, gpus in jobs) / (4 * DAY * 40)))]


def replay_plain(jobs: list[Job], prices: dict[int, float]) -> float:
    """The bill in USD."""
    machines: list[Machine] = []
    for now, seconds, gpus in jobs:
        pod_count, pod_gpus = -(-gpus // 8), min(gpus, 8)
        size = min(size for size in prices if size >= pod_gpus)
        usable = [machine for machine in machines if machine.deleted > now
                  and machine.gpus - machine.used(now) >= pod_gpus and (machine.used(now) or machine.gpus == size)]
        chosen = sorted(usable, key=lambda machine: machine.gpus - machine.used(now))[:pod_count]
        while len(chosen) < pod_count:
            machines.append(Machine(size, now))
            chosen.append(machines[-1])
        start = max(now, max(machine.ordered for machine in chosen) + BOOT_SECONDS)
        for machine in chosen:
            machine.gpus_until.append((pod_gpus, start + seconds))
    return sum(prices[machine.gpus] * (machine.deleted - machine.ordered) for machine in machines) / 3600


def replay_berth(berth: str, jobs: list[Job], prices: dict[int, float], checkpoint_seconds: int) -> float:
    """The bill in USD. The jobs have the retries of an unedited Kubernetes Job."""
    pool = {
        "name": "gpus", "zones": ["a"], "capacityTypes": ["on-demand"], "bootSeconds": BOOT_SECONDS,
        "instanceTypes": [f"box{gpus}" for gpus in prices],
        "machineTypes": [{"name": f"box{gpus}", "cpu": 12 * gpus, "memoryMiB": 65536 * gpus, "deviceCount": gpus}
                         for gpus in prices],
        "prices": [{"instanceType": f"box{gpus}", "capacityType": "on-demand", "usdPerHour": usd}
                   for gpus, usd in prices.items()]}
    header = ("submit_s", "duration_s", "gpus", "checkpoint_s", "retries")
    rows = [header, *((*job, checkpoint_seconds, 6) for job in jobs)]
    configuration = {"apiVersion": "berth.dev/v1alpha1", "kind": "BerthConfiguration", "pools": [pool]}
    with tempfile.TemporaryDirectory() as folder:
        settings, table = pathlib.Path(folder, "berth.yaml"), pathlib.Path(folder, "jobs.csv")
        settings.write_text(json.dumps(configuration))
        table.write_text("".join(",".join(map(str, row)) + "\n" for row in rows))
        command = [berth, "simulate", "jobs", "--jobs", str(table), "--config", str(settings), "-o", "json"]
        bill = json.loads(subprocess.run(command, capture_output=True, check=True).stdout)["bill"]
    return float(bill["usd"])


def main() -> None:
    options = read_options(__doc__)
    print("| machines | list | without checkpoints | with checkpoints |\n|---|---|--:|--:|")
    for fleet, prices in FLEETS.items():
        for path in sorted(options.lists.glob("*.csv.gz")):
            jobs = read_jobs(path)
            plain_usd = replay_plain(jobs, prices)
            cells = [f"{replay_berth(options.berth, jobs, prices, seconds) / plain_usd:.3f}" for seconds in (0, 1800)]
            print(f"| {fleet} | {path.name.removesuffix('.csv.gz')} | {' | '.join(cells)} |", flush=True)


if __name__ == "__main__":
    main()
