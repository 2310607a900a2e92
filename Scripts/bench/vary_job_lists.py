#!/usr/bin/env python3
"""Makes other job lists from a folder of lists, for bench_jobs.py. A rule that only suits the originals fails on them.

  NAME-shuffled   the days in another order, on a tenth more nodes
  NAME+NEXT       two lists at once, on the nodes of both, until the shorter one ends
"""
import argparse
import csv
import dataclasses
import gzip
import pathlib
import random

DAY = 86_400
Job = dict[str, str]


@dataclasses.dataclass
class JobList:
    name: str
    nodes: int
    jobs: list[Job]

    @property
    def end(self) -> int:
        return max(map(submitted, self.jobs))


def submitted(job: Job) -> int:
    return int(job["submit_s"])


def read(folder: pathlib.Path) -> list[JobList]:
    lists = []
    for row in csv.DictReader((folder / "clusters.csv").read_text().splitlines()):
        with gzip.open(folder / f"{row['trace']}.csv.gz", "rt") as file:
            lists.append(JobList(row["trace"], int(row["nodes"]), list(csv.DictReader(file))))
    return lists


def write(lists: list[JobList], folder: pathlib.Path) -> None:
    folder.mkdir(parents=True)
    (folder / "clusters.csv").write_text("trace,nodes\n" + "".join(f"{one.name},{one.nodes}\n" for one in lists))
    for one in lists:
        with gzip.open(folder / f"{one.name}.csv.gz", "wt", newline="") as file:
            table = csv.DictWriter(file, list(one.jobs[0]), extrasaction="ignore")
            table.writeheader()
            table.writerows(job | {"job": str(number)} for number, job in enumerate(sorted(one.jobs, key=submitted)))


def shuffled(one: JobList, chance: random.Random) -> JobList:
    days = list(range(one.end // DAY + 1))
    chance.shuffle(days)
    jobs = [job | {"submit_s": str(days[submitted(job) // DAY] * DAY + submitted(job) % DAY)} for job in one.jobs]
    return JobList(f"{one.name}-shuffled", one.nodes * 11 // 10, jobs)


def merged(first: JobList, second: JobList) -> JobList:
    end = min(first.end, second.end)
    jobs = [job for job in first.jobs + second.jobs if submitted(job) <= end]
    return JobList(f"{first.name}+{second.name}", first.nodes + second.nodes, jobs)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("lists", type=pathlib.Path, help="the folder of the job lists")
    parser.add_argument("output", type=pathlib.Path, help="a new folder")
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    try:
        lists, chance = read(options.lists), random.Random(options.seed)
        write([shuffled(one, chance) for one in lists] + list(map(merged, lists[::2], lists[1::2])), options.output)
    except OSError as error:
        parser.error(str(error))


if __name__ == "__main__":
    main()
