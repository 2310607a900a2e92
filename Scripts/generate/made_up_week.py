#!/usr/bin/env python3
"""Writes a made-up week of GPU jobs: as a history for `berth compare`, and as a list for `berth simulate jobs`.

Three teams submit jobs at random, mostly in office hours. The history has them on a model of an autoscaled cluster:
a pod goes to the emptiest node that fits, or else gets the smallest machine that fits, on demand. A node leaves when
it has been empty for ten minutes. No pod is moved. Nothing here was measured.
"""

import argparse
import dataclasses
import gzip
import json
import random
import sys
from pathlib import Path

sys.path.extend(str(Path(__file__).resolve().parents[2] / name) for name in ["Scripts", "e2e/harness"])
from harness.objects import GPU, ZONE, Object

EXAMPLES = Path(__file__).resolve().parents[2] / "examples"
HOUR, DAY = 3600, 86_400
# Monday, 2 November 2026, 00:00 UTC.
START = 1_793_577_600
END = START + 7 * DAY
BOOT_SECONDS, EMPTY_SECONDS = 180, 600
# By their GPUs: the name, the cores, and the price on demand in dollars an hour.
MACHINES = {1: ("g5.xlarge", 4, 1.006), 4: ("g5.12xlarge", 48, 5.672), 8: ("g5.48xlarge", 192, 16.288)}


@dataclasses.dataclass(frozen=True)
class Kind:
    team: str
    job_count: int
    pod_count: int
    gpus_per_pod: int
    longest_hours: int
    # What a stop costs, see docs/reference/evictions.md.
    stop: str
    checkpoint_seconds: int = 0


KINDS = [
    Kind("vision", 12, 1, 1, 8, "ends"),
    Kind("vision", 36, 1, 1, 4, "repeats"),
    Kind("speech", 30, 1, 2, 8, "repeats"),
    Kind("llm", 16, 1, 4, 10, "resumes", 1800),
    Kind("llm", 6, 2, 8, 16, "resumes", 1800),
]


@dataclasses.dataclass(frozen=True)
class Job:
    kind: Kind
    submit_seconds: int
    duration_seconds: int


@dataclasses.dataclass
class Node:
    name: str
    gpus: int
    start_seconds: int
    # The end and the GPUs of each pod.
    pods: list[tuple[int, int]] = dataclasses.field(default_factory=list)

    @property
    def end_seconds(self) -> int:
        return max(end for end, _ in self.pods) + EMPTY_SECONDS

    def free_gpus(self, now: int) -> int:
        return self.gpus - sum(gpus for end, gpus in self.pods if end > now) if now < self.end_seconds else 0

    def record(self) -> Object:
        machine, cores, price = MACHINES[self.gpus]
        labels = {"node.kubernetes.io/instance-type": machine, ZONE: "us-east-1a",
                  "karpenter.sh/nodepool": "gpu", "karpenter.sh/capacity-type": "on-demand"}
        facts = {"labels": labels, "taints": [], "topologyPath": [], "isClosed": False,
                 "allocatable": {"cpu": 1000 * cores, "pods": 110, GPU: self.gpus},
                 "devices": [{"resource": GPU, "count": self.gpus, "slots": 1, "chooser": "distributed"}]}
        return {"name": self.name, "startSeconds": self.start_seconds, "endSeconds": self.end_seconds,
                "dollarsPerHour": price, "facts": facts}


def draw_jobs(scale: int = 1) -> list[Job]:
    """Uses only `random()`, whose sequence is the same in all versions of Python. All jobs end within the week."""
    draw = random.Random(1).random
    jobs = [
        Job(kind, START + int(5.5 * draw()) * DAY + int((5 + 9 * (draw() + draw())) * HOUR),
            int((0.1 + 0.9 * draw()) * kind.longest_hours * HOUR))
        for kind in KINDS for _ in range(scale * kind.job_count)]
    return sorted(jobs, key=lambda job: job.submit_seconds)


def shape(kind: Kind) -> Object:
    stop = {"kind": kind.stop, "checkpointSeconds": kind.checkpoint_seconds or None, "hasLocalData": False,
            "hasConsent": False, "refusesDisruption": False, "isProtected": False}
    return {
        "namespace": kind.team, "owner": kind.team, "priority": 0, "mayPreempt": True, "stop": stop,
        "requests": {"cpu": 3000 * kind.gpus_per_pod, GPU: kind.gpus_per_pod},
        "devices": [{"resource": GPU, "kind": "whole", "count": kind.gpus_per_pod}],
        "gangMinimum": kind.pod_count if kind.pod_count > 1 else None, "gangTopology": [],
        "nodeSelector": {}, "affinities": [], "tolerations": [],
        "isService": False, "isDaemon": False, "claimsDevices": False, "hasOtherRules": False}


def choose_nodes(job: Job, nodes: list[Node], running: list[Node]) -> list[Node]:
    """One running node for each pod. Those that it has to buy are added to both lists."""
    now, gpus = job.submit_seconds, job.kind.gpus_per_pod
    chosen = sorted((node for node in running if node.free_gpus(now) >= gpus), key=lambda node: -node.free_gpus(now))
    while len(chosen) < job.kind.pod_count:
        nodes.append(Node(f"node-{len(nodes)}", min(size for size in MACHINES if size >= gpus), now + BOOT_SECONDS))
        running.append(nodes[-1])
        chosen.append(nodes[-1])
    return chosen[:job.kind.pod_count]


def history(jobs: list[Job]) -> str:
    nodes: list[Node] = []
    running: list[Node] = []
    pods: list[Object] = []
    for number, job in enumerate(jobs):
        now = job.submit_seconds
        running = [node for node in running if now < node.end_seconds]
        chosen = choose_nodes(job, nodes, running)
        end = max(now, *(node.start_seconds for node in chosen)) + job.duration_seconds
        for node in chosen:
            node.pods.append((end, job.kind.gpus_per_pod))
            pods.append({
                "uid": f"pod-{len(pods)}", "shapeIndex": KINDS.index(job.kind), "node": node.name,
                "gang": f"job-{number}" if len(chosen) > 1 else None, "creationSeconds": now, "submitSeconds": now,
                "boundSeconds": max(now, node.start_seconds), "endSeconds": end})
    return json.dumps({
        "format": "berth.dev/history/v1", "warning": "this week is made up, and says nothing about your own saving",
        "startSeconds": START, "endSeconds": END, "gaps": [], "levels": [],
        "nodes": [node.record() for node in nodes], "shapes": [shape(kind) for kind in KINDS], "pods": pods})


def job_list(jobs: list[Job]) -> str:
    return "job,team,submit_s,duration_s,gpus,checkpoint_s,retries\n" + "".join(
        f"job-{number},{job.kind.team},{job.submit_seconds - START},{job.duration_seconds},"
        f"{job.kind.pod_count * job.kind.gpus_per_pod},{job.kind.checkpoint_seconds},"
        f"{0 if job.kind.stop == 'ends' else 20}\n" for number, job in enumerate(jobs))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--check", action="store_true", help="write nothing, and fail if a file is out of date")
    jobs, week, listed = draw_jobs(), EXAMPLES / "made-up-week.json.gz", EXAMPLES / "made-up-jobs.csv"
    if not parser.parse_args().check:
        week.write_bytes(gzip.compress(history(jobs).encode(), mtime=0))
        listed.write_text(job_list(jobs))
    elif gzip.decompress(week.read_bytes()).decode() != history(jobs) or listed.read_text() != job_list(jobs):
        sys.exit("the made-up week is out of date; run Scripts/generate/made_up_week.py")


if __name__ == "__main__":
    main()
