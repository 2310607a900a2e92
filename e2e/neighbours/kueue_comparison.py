"""Asks `berth plan` about random jobs, submits them to a running Kueue, and compares the answers."""

import collections
import dataclasses
import json
import pathlib
import subprocess
import threading
import time

from kueue_queues import FLAVORS, Queues, shared_objects
from real_kueue import API, PATIENCE, Json, Kueue, condition, has
from real_plane import wait_for
from simulated_kubelets import node

ROUNDS = 16
# Longer than the second for which Kueue collects changes before it tries waiting workloads again.
QUIET_SECONDS = 3
# Some queues preempt each other for good. These get no further jobs.
RESTLESS_SECONDS = 30
LISTED = ["clusterqueues", "cohorts", "localqueues", "workloads", "resourceflavors", "workloadpriorityclasses"]
# Every job fits, so that only quota decides.
NODES = [{"apiVersion": "v1", "kind": "Node"} | node(name, 256, 4000, {"model": name}) for name in FLAVORS[:3]]


@dataclasses.dataclass(frozen=True)
class Outcome:
    """What happens to a new job. The default is that it waits."""

    pod_count: int = 0
    flavors: tuple[str, ...] = ()
    # The name of each victim's job, and Kueue's reason.
    victims: tuple[tuple[str, str], ...] = ()
    # Not compared after a preemption, because Kueue's status then also shows what the victims did next.
    borrows: bool = False


def path(of: Json) -> str:
    namespace = of["metadata"].get("namespace")
    scope = f"/namespaces/{namespace}" if namespace else ""
    return f"/apis/{of['apiVersion']}{scope}/{of['kind'].lower()}{'es' if of['kind'].endswith('s') else 's'}"


def job_name(workload: Json) -> str:
    return str(workload["metadata"]["ownerReferences"][0]["name"])


class History:
    """What Kueue does with each Workload until it first admits it."""

    def __init__(self, kueue: Kueue) -> None:
        self.plane = kueue.plane
        self.uids: dict[tuple[str, str], str] = {}
        self.admissions: dict[str, Json] = {}
        self.victims: dict[str, dict[str, str]] = collections.defaultdict(dict)
        self.states: dict[str, list[bool]] = {}
        self.changed: dict[str, float] = collections.defaultdict(float)
        version = self.plane.call("GET", f"{API}/workloads")["metadata"]["resourceVersion"]
        threading.Thread(target=self.follow, args=(version,), daemon=True).start()

    def follow(self, version: str) -> None:
        for _, workload in self.plane.watch(f"{API}/workloads", version):
            namespace, uid = workload["metadata"]["namespace"], workload["metadata"]["uid"]
            # Kueue may rewrite the reason of a wait for good, as it tries one flavor after another.
            state = [has(workload, kind) for kind in ("QuotaReserved", "Evicted")]
            if self.states.get(uid) != state:
                self.states[uid], self.changed[namespace] = state, time.monotonic()
            self.uids[namespace, job_name(workload)] = uid
            if admission := workload.get("status", {}).get("admission"):
                self.admissions.setdefault(uid, admission)
            if has(workload, "Preempted"):
                preempted = condition(workload, "Preempted")
                preemptor = preempted["message"].split("UID: ")[1].split(",")[0]
                if preemptor not in self.admissions:
                    self.victims[preemptor].setdefault(job_name(workload), preempted["reason"])

    def is_quiet(self, namespace: str) -> bool:
        return time.monotonic() - self.changed[namespace] > QUIET_SECONDS

    def outcome(self, job: Json, objects: list[Json]) -> Outcome:
        uid = self.uids[job["metadata"]["namespace"], job["metadata"]["name"]]
        victims = tuple(sorted(self.victims[uid].items()))
        if not (admission := self.admissions.get(uid)):
            return Outcome(victims=victims)
        sets = admission["podSetAssignments"]
        used = {(flavor, resource) for one in sets for resource, flavor in one["flavors"].items()}
        queue = next(one for one in objects if one["metadata"]["name"] == admission["clusterQueue"])
        borrowed = {(flavor["name"], resource["name"]) for flavor in queue["status"]["flavorsReservation"]
                    for resource in flavor["resources"] if resource["borrowed"] != "0"}
        return Outcome(sum(one["count"] for one in sets), tuple(sorted({flavor for flavor, _ in used})), victims,
                       not victims and bool(used & borrowed))


def predicted(answer: Json) -> Outcome:
    victims = tuple(sorted((one["workload"].split("/")[1], one["reason"]) for one in answer.get("victims", [])))
    return Outcome(len(answer.get("pods", [])), tuple(answer.get("flavors", [])), victims,
                   not victims and bool(answer.get("borrowed")))


class Comparison:
    def __init__(self, kueue: Kueue, berth: pathlib.Path, cases: pathlib.Path) -> None:
        """`cases` gets the input of `berth plan` for each answer that differs."""
        self.kueue, self.plane, self.berth, self.cases = kueue, kueue.plane, berth, cases
        self.counts: collections.Counter[str] = collections.Counter()
        self.history = History(kueue)
        for one in shared_objects():
            self.plane.call("POST", path(one), one)

    def listed(self) -> list[Json]:
        objects = [one for plural in LISTED for one in self.plane.call("GET", f"{API}/{plural}")["items"]]
        for one in objects:
            one["metadata"].pop("managedFields", None)
        return objects

    def plan(self, queues: Queues, job: Json, objects: list[Json]) -> tuple[str, Json]:
        """The input, and Berth's answer for the job."""
        own = [one for one in objects if one["kind"] in ("ResourceFlavor", "WorkloadPriorityClass")
               or f"{one['metadata'].get('namespace', one['metadata']['name'])}-".startswith(f"{queues.name}-")]
        text = json.dumps({"apiVersion": "v1", "kind": "List", "items": [*NODES, self.kueue.config_map, *own, job]})
        done = subprocess.run(
            [self.berth, "plan", "-f", "-", "-o", "json"], input=text, text=True, capture_output=True, timeout=PATIENCE)
        return text, next(one for one in json.loads(done.stdout)["queued"] if one["name"] == job["metadata"]["name"])

    def run(self, seeds: range) -> None:
        """In each round, the queues of every seed get one job. They share no quota with those of other seeds."""
        worlds = [Queues(seed) for seed in seeds]
        for queues in worlds:
            self.plane.call("POST", "/api/v1/namespaces", {"metadata": {"name": queues.name}})
            for one in queues.objects:
                self.plane.call("POST", path(one), one)
        wait_for("the queues are active", lambda: all(
            has(one, "Active") for one in self.plane.call("GET", f"{API}/localqueues")["items"]
            if one["metadata"]["namespace"] in {queues.name for queues in worlds}), PATIENCE)
        objects, hopeless = self.listed(), []
        for number in range(ROUNDS):
            jobs = [queues.job(f"job-{number}", is_early=number < ROUNDS / 2) for queues in worlds]
            plans = [self.plan(queues, job, objects) for queues, job in zip(worlds, jobs, strict=True)]
            self.submit(jobs)
            objects = self.listed()
            for job, (text, answer) in zip(jobs, plans, strict=True):
                self.judge(job, text, answer, self.history.outcome(job, objects))
                if answer["verdict"] == "NeverStarts":
                    hopeless.append((job["metadata"]["namespace"], job["metadata"]["name"]))
            for queues in [queues for queues in worlds if not self.history.is_quiet(queues.name)]:
                print(f"e2e: the queues of {queues.name} do not come to rest", flush=True)
                worlds.remove(queues)
                self.stop(queues)
        for key in hopeless:
            if self.history.uids[key] in self.history.admissions:
                self.counts["differ"] += 1
                print(f"e2e: {'/'.join(key)} was said to start never, and has started", flush=True)
        for queues in worlds:
            self.stop(queues)

    def submit(self, jobs: list[Json]) -> None:
        keys = [(job["metadata"]["namespace"], job["metadata"]["name"]) for job in jobs]
        for job in jobs:
            self.plane.call("POST", path(job), job)
        wait_for("the jobs have Workloads", lambda: all(key in self.history.uids for key in keys), PATIENCE)
        end = time.monotonic() + RESTLESS_SECONDS
        while time.monotonic() < end and not all(self.history.is_quiet(namespace) for namespace, _ in keys):
            time.sleep(0.1)

    def stop(self, queues: Queues) -> None:
        for team in queues.teams:
            self.plane.call("PATCH", f"{API}/clusterqueues/{queues.name}-{team}", {"spec": {"stopPolicy": "Hold"}},
                            "application/merge-patch+json")

    def judge(self, job: Json, text: str, answer: Json, real: Outcome) -> None:
        self.counts.update(["jobs", job["kind"], answer["verdict"], *{reason for _, reason in real.victims}])
        self.counts["uncertain"] += bool(answer["uncertain"])
        if predicted(answer) == real:
            self.counts["agree"] += 1
            return
        self.counts["differ, but uncertain" if answer["uncertain"] else "differ"] += 1
        case = self.cases / f"{job['metadata']['namespace']}-{job['metadata']['name']}.json"
        self.cases.mkdir(parents=True, exist_ok=True)
        case.write_text(text)
        print(f"e2e: {case}\n  Berth: {predicted(answer)} {answer['uncertain']}\n  Kueue: {real}", flush=True)
