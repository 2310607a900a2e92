"""The install guide's two steps with the same jobs: Berth observes and predicts, and then places.

The play measures both runs with its own watch, so it also checks what the dry run says it has seen.
"""

import dataclasses
import json
import random
import re
import statistics
import subprocess
import time

import names
from cluster import NODES, Cluster, until
from helm_release import NAMESPACE, Json
from machine import GPUs
from scene import JOBS, Scene, expect, name_of, template

JOB_COUNT = 200
NODE_COUNT, NODE_GPUS = 4, 8
# The jobs request a little more than the nodes have.
ARRIVAL_SECONDS = 220
# Pods, GPUs of each, and the share of such jobs.
SIZES = [(1, 1, 50), (1, 2, 25), (1, 4, 13), (1, 8, 4), (2, 4, 8)]
# As in the comparison: members that get their nodes further apart have started in part.
BINDING_SECONDS = 5


@dataclasses.dataclass
class Job:
    submit_seconds: float
    run_seconds: int
    pod_count: int
    gpu_count: int


@dataclasses.dataclass
class Life:
    """When a pod was created, bound and finished."""

    created: float
    bound: float
    ended: float
    node: str


def random_jobs(chance: random.Random) -> list[Job]:
    times = sorted(chance.uniform(0, ARRIVAL_SECONDS) for _ in range(JOB_COUNT))
    sizes = chance.choices(SIZES, [share for _, _, share in SIZES], k=JOB_COUNT)
    return [Job(at, chance.randint(5, 15), pods, gpus) for at, (pods, gpus, _) in zip(times, sizes, strict=True)]


def run_jobs(scene: Scene, prefix: str, jobs: list[Job]) -> list[list[Life]]:
    """Members do not wait for each other, so kube-scheduler's gangs cannot deadlock."""
    start = time.monotonic()
    for number, job in enumerate(jobs):
        time.sleep(max(0, start + job.submit_seconds - time.monotonic()))
        # The host's network saves the CPU time of setting up one for each pod.
        body = template(job.gpu_count, is_gated=False, hostNetwork=True)
        body["spec"]["containers"][0]["command"] = ["sleep", str(job.run_seconds)]
        scene.create(JOBS, {"metadata": {"name": f"{prefix}-{number}"}, "spec": {
            "completionMode": "Indexed", "completions": job.pod_count, "parallelism": job.pod_count, "template": body}})

    def finished(beginning: str) -> list[Json]:
        return [pod for pod in scene.pods(beginning) if pod["status"]["phase"] == "Succeeded"]

    until("all jobs have finished", lambda: len(finished(prefix)) == sum(job.pod_count for job in jobs), step_seconds=1)
    return [[Life(*(scene.times[name_of(pod), step] for step in ("created", "bound", "Succeeded")),
                  pod["spec"]["nodeName"]) for pod in finished(f"{prefix}-{number}-")] for number in range(len(jobs))]


def measure(jobs: list[Job], runs: list[list[Life]], racks: dict[str, str]) -> dict[str, float]:
    """The figures of the comparison, under its keys."""
    spans = [(max(pod.created for pod in pods), max(pod.bound for pod in pods)) for pods in runs]
    waits = [start - submit for submit, start in spans]
    gangs = [number for number, job in enumerate(jobs) if job.pod_count > 1]
    idle_seconds = node_seconds = 0
    for now in range(int(spans[0][0]), int(max(pod.ended for pods in runs for pod in pods)) + 1):
        held = [(pod.node, job.gpu_count) for job, pods in zip(jobs, runs, strict=True) for pod in pods
                if pod.bound <= now < pod.ended]
        wanted = sum(job.pod_count * job.gpu_count for job, (submit, start) in zip(jobs, spans, strict=True)
                     if submit <= now < start)
        idle_seconds += min(wanted, NODE_COUNT * NODE_GPUS - sum(gpus for _, gpus in held))
        node_seconds += len({node for node, _ in held})
    return {
        "meanWaitSeconds": statistics.mean(waits), "p95WaitSeconds": sorted(waits)[-1 - len(waits) // 20],
        "longestWaitSeconds": max(waits), "meanGangWaitSeconds": statistics.mean(waits[gang] for gang in gangs),
        "gangsStartedInPart": sum(
            spans[gang][1] - min(pod.bound for pod in runs[gang]) > BINDING_SECONDS for gang in gangs),
        "racksPerGang": statistics.mean(len({racks[pod.node] for pod in runs[gang]}) for gang in gangs),
        "idleGPUHoursWhileJobsWait": idle_seconds / 3600, "nodeHoursInUse": node_seconds / 3600}


def read_comparison(cluster: Cluster) -> Json:
    """Asks as the guide does. `run.sh --logs` keeps the page."""
    command = ["kubectl", "port-forward", "--namespace", NAMESPACE, "svc/berth", ":8080"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as forward:
        try:
            address = re.search(r"127\.0\.0\.1:\d+", forward.stdout.readline())
            expect(address, "kubectl port-forward did not start")
            compare = [cluster.folder / "berth", "compare", "--controller", f"http://{address[0]}", "-o"]
            (cluster.folder / "comparison.html").write_text(cluster.run(*compare, "html"))
            return json.loads(cluster.run(*compare, "json"))
        finally:
            forward.kill()


def observe_then_place(scene: Scene) -> None:
    """200 jobs under kube-scheduler, then under Berth: prints the prediction beside the result (12 minutes)."""
    cluster, jobs = scene.cluster, random_jobs(scene.chance)
    nodes = cluster.add_nodes(*[GPUs(NODE_GPUS)] * NODE_COUNT)
    racks = {node: f"rack-{number // 2}" for number, node in enumerate(nodes)}
    for node, rack in racks.items():
        labels = {names.RACK: rack, "node.kubernetes.io/instance-type": "p4d.24xlarge"}
        cluster.patch(f"{NODES}/{node}", {"metadata": {"labels": labels}})
    cluster.install_berth("dryRun=true")
    first_runs = run_jobs(scene, "before", jobs)
    cluster.restart_berth()
    comparison = read_comparison(cluster)
    expect(comparison["jobs"] >= JOB_COUNT, f"after a restart, the history has {comparison['jobs']} jobs")

    cluster.install_berth("packGPUs=true")
    until("berth check passes", lambda: "No problems" in cluster.run(cluster.folder / "berth", "check", codes=(0, 1)))
    second_runs = run_jobs(scene, "after", jobs)

    before, after = measure(jobs, first_runs, racks), measure(jobs, second_runs, racks)
    figures = comparison["figures"]
    print(comparison["answer"], comparison["detail"])
    print(f"{'':34}{'kube-scheduler':>22}{'Berth':>22}")
    print(f"{'':34}{'measured':>11}{'recorded':>11}{'predicted':>11}{'measured':>11}")
    for key in before:
        values = [before[key], figures[key]["observed"], figures[key]["berth"], after[key]]
        print(f"{key:34}", *(f"{value:11.2f}" for value in values), sep="")
    # The prediction assumes that these two are equal. A busy machine starts and stops containers more slowly.
    held = [statistics.mean(pod.ended - pod.bound for pods in runs for pod in pods)
            for runs in (first_runs, second_runs)]
    scene.figures.append(f"a pod held its node for {held[0]:.1f} s under kube-scheduler, {held[1]:.1f} s under Berth")
    # Times depend on the machine's load, so only the counts must agree.
    expect(all(names.PINNED_NODE in pod["metadata"]["annotations"] for pod in scene.pods("after")),
           "Berth did not place every pod")
    expect(abs(figures["racksPerGang"]["observed"] - before["racksPerGang"]) < 0.01, "the history has other racks")
    expect(after["gangsStartedInPart"] == figures["gangsStartedInPart"]["berth"] == 0, "Berth started a gang in part")
