#!/usr/bin/env python3
"""Gives the same seeded manifests to kube-scheduler and to Berth. Fails if Berth meets a stated wish less well.

Each side gets a real control plane of its own. The only difference is the gate on Berth's pods. A case is named
WISH-WORKLOAD-ROOM-NUMBER, has its own nodes, and states one kind of wish.

The manual's reasons to drop a wish hold in no case: all pods fit, no topology is required, all victims cost the same,
and no node is spot or ends. So every worse result fails. So does a pod that waits, or a needless eviction.

Takes etcd, kubectl and Kubernetes' programs from the folder in KUBERNETES_BIN, or else from PATH, and does nothing if
one of them is missing.
"""

import argparse
import collections
import contextlib
import copy
import dataclasses
import datetime
import itertools
import json
import os
import pathlib
import random
import signal
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from typing import Any

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "e2e/harness"))
from deployed_controller import Controller, step
from gang_story import GATE, JOBS, PODS, Story
from real_plane import PROGRAMS, RealPlane, missing_programs, program, wait_for
from simulated_kubelets import MERGE, NODES, RUNNING, Kubelets, is_standing, node

Json = dict[str, Any]
# Takes the node of each pod. Says how far they miss the wish, so less is better.
Measure = Callable[[list[str]], int]

HOST, ZONE = "kubernetes.io/hostname", "topology.kubernetes.io/zone"
PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution"
PATHS = {"Pod": PODS.format("default"), "Job": JOBS.format("default"),
         "Deployment": "/apis/apps/v1/namespaces/default/deployments",
         "PriorityClass": "/apis/scheduling.k8s.io/v1/priorityclasses"}
LOW: Json = {"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": "low"}, "value": -10}
NODE_GPUS = 8
# Seconds for each side to place all pods.
PATIENCE = 90


class Case:
    """Five nodes in three zones, the pods on them, and one workload with a wish."""

    def __init__(self, seed: int, wish: str, workload: str, room: str, number: int) -> None:
        self.name = f"{wish}-{workload}-{room}-{number}"
        # A case is the same whichever others run.
        self.chance = random.Random(f"{seed} {self.name}")
        self.workload = workload
        self.draw(wish, room)
        while not self.is_telling():
            self.draw(wish, room)

    def draw(self, wish: str, room: str) -> None:
        self.size = 1 if self.workload == "pod" else self.chance.randint(2, 4)
        self.gpus = self.chance.choice((2, 4, 8) if room == "free" else (4, 8))
        zones = self.chance.sample("aabbcc", 5)
        self.nodes: dict[str, Json] = {}
        for index, zone in enumerate(zones):
            name = f"{self.name}-n{index}"
            labels = {"case": self.name, ZONE: f"zone-{zone}"}
            self.nodes[name] = {"apiVersion": "v1", "kind": "Node", **node(name, NODE_GPUS, labels=labels)}
        self.residents: list[Json] = []
        self.victims: set[str] = set()
        # A node's name, once for each new pod that it can hold.
        self.slots: list[str] = []
        self.fill(room)
        self.template = self.pod({"app": self.name, "group": self.name}, self.gpus)
        self.template["spec"]["nodeSelector"] = {"case": self.name}
        self.measure = WISHES[wish](self)

    def is_telling(self) -> bool:
        """Whether a scheduler that ignores the wish most likely misses the best placement."""
        misses = [self.measure(list(hosts)) for hosts in itertools.combinations(self.slots, self.size)]
        return misses.count(min(misses)) <= 0.4 * len(misses)

    @staticmethod
    def pod(labels: dict[str, str], gpus: int) -> Json:
        amounts = {"cpu": "4"} | ({"nvidia.com/gpu": str(gpus)} if gpus else {})
        container = {"name": "main", "image": "none", "resources": {"requests": amounts, "limits": amounts}}
        return {"metadata": {"labels": labels}, "spec": {"terminationGracePeriodSeconds": 1, "containers": [container]}}

    def settle(self, host: str, labels: dict[str, str], gpus: int, **spec: str) -> str:
        """Adds a pod that runs before the workload comes."""
        name = f"{self.name}-old{len(self.residents)}"
        pod = {"apiVersion": "v1", "kind": "Pod", **self.pod(labels, gpus)}
        pod["metadata"] |= {"name": name, "namespace": "default"}
        pod["spec"] |= {"nodeName": host, **spec}
        self.residents.append(pod)
        return name

    def fill(self, room: str) -> None:
        """One node may have no room at all. The other four always hold the workload."""
        hosts = self.chance.sample(list(self.nodes), len(self.nodes))
        if self.chance.random() < 0.3:
            self.settle(hosts.pop(), {}, NODE_GPUS)
        for host in hosts:
            used = 0
            if room == "full":
                # Each pod needs one victim, wherever it goes.
                for _ in range(NODE_GPUS // self.gpus):
                    self.victims.add(self.settle(host, {}, self.gpus, priorityClassName="low"))
            elif used := self.chance.randrange(0, NODE_GPUS - self.gpus + 1, 2):
                # Uneven use tempts a scheduler to pack.
                self.settle(host, {}, used)
            self.slots += [host] * ((NODE_GPUS - used) // self.gpus)

    def some_hosts(self, least: int, most: int) -> list[str]:
        return self.chance.sample(list(self.nodes), self.chance.randint(least, most))

    def labels(self, host: str) -> dict[str, str]:
        labels: dict[str, str] = self.nodes[host]["metadata"]["labels"]
        return labels

    def manifest(self, *, gated: bool) -> Json:
        template = copy.deepcopy(self.template)
        if gated:
            template["spec"]["schedulingGates"] = [{"name": GATE}]
        metadata = {"name": self.name, "namespace": "default"}
        if self.workload == "pod":
            return {"apiVersion": "v1", "kind": "Pod", "metadata": template["metadata"] | metadata,
                    "spec": template["spec"]}
        if self.workload == "deployment":
            return {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": {
                "replicas": self.size, "selector": {"matchLabels": {"app": self.name}}, "template": template}}
        # To Berth, an Indexed Job with GPUs is a gang.
        template["spec"]["restartPolicy"] = "Never"
        return {"apiVersion": "batch/v1", "kind": "Job", "metadata": metadata, "spec": {
            "completionMode": "Indexed", "completions": self.size, "parallelism": self.size, "template": template}}

    def plan_input(self) -> Json:
        running = [pod | {"status": RUNNING} for pod in self.residents]
        items = [LOW, *self.nodes.values(), *running, self.manifest(gated=True)]
        return {"apiVersion": "v1", "kind": "List", "items": items}


# MARK: Wishes. Each adds its wish to a case, and returns its measure.

def node_affinity(case: Case) -> Measure:
    """The weights of the terms that the pods' nodes do not match."""
    weights = {key: case.chance.randint(1, 100) for key in ("disk", "network")[:case.chance.randint(1, 2)]}
    for key in weights:
        for host in case.some_hosts(1, 3):
            case.labels(host)[key] = "fast"
    case.template["spec"]["affinity"] = {"nodeAffinity": {PREFERRED: [
        {"weight": weight, "preference": {"matchExpressions": [{"key": key, "operator": "In", "values": ["fast"]}]}}
        for key, weight in weights.items()]}}
    return lambda hosts: sum(weights[key] for host in hosts for key in weights if key not in case.labels(host))


def prefer_pods(case: Case, rule: str, labels: dict[str, str], key: str) -> None:
    term = {"labelSelector": {"matchLabels": labels}, "topologyKey": key}
    wish = {"weight": case.chance.randint(1, 100), "podAffinityTerm": term}
    case.template["spec"]["affinity"] = {rule: {PREFERRED: [wish]}}


def pod_affinity(case: Case) -> Measure:
    """The pods in a domain without a cache."""
    key, labels = case.chance.choice((HOST, ZONE)), {"cache": case.name}
    caches = case.some_hosts(1, 2 if key == HOST else 1)
    for host in caches:
        case.settle(host, labels, 0)
    prefer_pods(case, "podAffinity", labels, key)
    near = {case.labels(host)[key] for host in caches}
    return lambda hosts: sum(case.labels(host)[key] not in near for host in hosts)


def group(case: Case, key: str) -> Callable[[list[str]], list[int]]:
    """Adds older pods of the workload's group. Returns how to count the old and new ones in each domain."""
    older = case.some_hosts(2, 4) if case.size == 1 else case.some_hosts(0, 2)
    for host in older:
        case.settle(host, {"group": case.name}, 0)

    def counts(hosts: list[str]) -> list[int]:
        found = collections.Counter(case.labels(host)[key] for host in older + hosts)
        return [found[domain] for domain in {case.labels(host)[key] for host in case.nodes}]
    return counts


def anti_affinity(case: Case) -> Measure:
    """The pairs of the group's pods that share a domain."""
    key = case.chance.choice((HOST, ZONE))
    counts = group(case, key)
    prefer_pods(case, "podAntiAffinity", {"group": case.name}, key)
    return lambda hosts: sum(count * (count - 1) // 2 for count in counts(hosts))


def spread(case: Case) -> Measure:
    """The skew above `maxSkew`."""
    key = case.chance.choice((HOST, ZONE))
    counts = group(case, key)
    case.template["spec"]["topologySpreadConstraints"] = [{
        "maxSkew": 1, "topologyKey": key, "whenUnsatisfiable": "ScheduleAnyway",
        "labelSelector": {"matchLabels": {"group": case.name}}}]
    return lambda hosts: max(0, max(counts(hosts)) - min(counts(hosts)) - 1)


def taint(case: Case) -> Measure:
    """The pods on a node with a `PreferNoSchedule` taint that they do not tolerate."""
    shunned = case.some_hosts(2, 4)
    for key, hosts in (("shunned", shunned), ("tolerated", case.some_hosts(0, 3))):
        for host in hosts:
            taints = case.nodes[host].setdefault("spec", {"taints": []})["taints"]
            taints.append({"key": key, "effect": "PreferNoSchedule"})
    case.template["spec"]["tolerations"] = [{"key": "tolerated", "operator": "Exists"}]
    return lambda hosts: sum(host in shunned for host in hosts)


WISHES: dict[str, Callable[[Case], Measure]] = {
    "node-affinity": node_affinity, "pod-affinity": pod_affinity, "anti-affinity": anti_affinity,
    "spread": spread, "taint": taint}


# MARK: The two sides

@dataclasses.dataclass
class Outcome:
    hosts: list[str]
    evicted: set[str]
    # What Berth says of the pods that wait.
    said: set[str]


@contextlib.contextmanager
def cluster() -> Iterator[tuple[RealPlane, Kubelets]]:
    with tempfile.TemporaryDirectory(prefix="berth-e2e-") as name, contextlib.ExitStack() as stack:
        # Made in two steps, so that a start that fails halfway is stopped too.
        plane = RealPlane.__new__(RealPlane)
        stack.callback(plane.stop)
        try:
            RealPlane.__init__(plane, name)
            # It would wait for the kubelets' watch to end.
            stack.callback(plane.apiserver.kill)
            kubelets = Kubelets(plane)
            stack.callback(kubelets.stop)
            yield plane, kubelets
        except BaseException:
            for log in pathlib.Path(name).glob("*.log"):
                print(log.read_text()[-3000:], file=sys.stderr)
            raise


def prepare(plane: RealPlane, kubelets: Kubelets, cases: list[Case]) -> None:
    plane.call("POST", PATHS["PriorityClass"], LOW)
    kubelets.add([one for case in cases for one in case.nodes.values()])
    # The price of a victim grows with its age, so all get the same.
    status = RUNNING | {"startTime": datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")}
    for pod in (pod for case in cases for pod in case.residents):
        plane.call("POST", PATHS["Pod"], pod)
        plane.call("PATCH", f"{PATHS['Pod']}/{pod['metadata']['name']}/status", {"status": status}, MERGE)

    def are_ready() -> bool:
        time.sleep(0.5)
        taints = [taint for one in plane.call("GET", NODES)["items"] for taint in one["spec"].get("taints", [])]
        return all(taint["effect"] == "PreferNoSchedule" for taint in taints)
    wait_for("the nodes are ready", are_ready, PATIENCE)


def outcome(case: Case, pods: list[Json]) -> Outcome:
    own = [pod for pod in pods if pod["metadata"].get("labels", {}).get("app") == case.name]
    standing = {pod["metadata"]["name"] for pod in pods if is_standing(pod)}
    return Outcome(
        hosts=sorted(pod["spec"]["nodeName"] for pod in own if is_standing(pod)),
        evicted={pod["metadata"]["name"] for pod in case.residents} - standing,
        said={Story.placed(pod) for pod in own if not is_standing(pod)})


def play(cases: list[Case], binaries: pathlib.Path | None) -> list[Outcome]:
    """Runs all cases at once: with the Berth in `binaries`, or with kube-scheduler alone."""
    with cluster() as (plane, kubelets):
        prepare(plane, kubelets, cases)
        if binaries:
            Controller(plane, plane.folder, binaries, program("kubectl")).start()
        began = time.monotonic()
        for case in cases:
            manifest = case.manifest(gated=binaries is not None)
            plane.call("POST", PATHS[manifest["kind"]], manifest)
        while True:
            time.sleep(1)
            with kubelets.lock:
                pods = list(kubelets.pods.values())
            outcomes = [outcome(case, pods) for case in cases]
            whole = sum(len(one.hosts) == case.size for case, one in zip(cases, outcomes, strict=True))
            seconds = time.monotonic() - began
            if whole == len(cases) or seconds > PATIENCE:
                side = "Berth" if binaries else "kube-scheduler"
                step(f"{side} has placed {whole} of {len(cases)} workloads ({seconds:.0f} s)")
                return outcomes


def fault(case: Case, kube: Outcome, berth: Outcome) -> str | None:
    if len(kube.hosts) != case.size:
        return "kube-scheduler did not place all pods, so the case proves nothing"
    if len(berth.hosts) != case.size:
        return f"Berth placed {len(berth.hosts)} of {case.size} pods: {sorted(berth.said)}"
    if berth.evicted - case.victims or len(berth.evicted) > case.size:
        return f"Berth evicted more than it had to: {sorted(berth.evicted)}"
    ours, theirs = case.measure(berth.hosts), case.measure(kube.hosts)
    if ours > theirs:
        return (f"Berth misses the wish by {ours} on {short(berth.hosts)}, "
                f"kube-scheduler by {theirs} on {short(kube.hosts)}")
    return None


def short(hosts: list[str]) -> str:
    return " ".join(host.rpartition("-")[2] for host in hosts)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("bin", type=pathlib.Path, help="the folder with the built `berth`")
    parser.add_argument("--seed", type=int, default=1, help="makes the clusters and manifests (default: 1)")
    parser.add_argument("--only", default="", metavar="TEXT", help="run the cases with this in their name")
    parser.add_argument("--inputs", type=pathlib.Path, metavar="FOLDER",
                        help="write each failed case there, as an input for `berth plan`")
    options = parser.parse_args()
    binaries, inputs = options.bin.resolve(), options.inputs and options.inputs.resolve()
    if missing := missing_programs((*PROGRAMS, "kubectl")):
        step(f"skipped: neither on PATH nor in KUBERNETES_BIN: {', '.join(missing)}")
        return
    os.chdir(pathlib.Path(__file__).resolve().parents[2])
    # Its processes are ended, whatever ends this one.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))

    kinds = itertools.product(WISHES, ("pod", "deployment", "gang"), ("free", "full"), (1, 2))
    cases = [case for kind in kinds if options.only in (case := Case(options.seed, *kind)).name]
    if not cases:
        parser.error(f"no case has {options.only} in its name")
    step(f"{len(cases)} cases of seed {options.seed}")
    failed = better = 0
    for case, kube, berth in zip(cases, play(cases, None), play(cases, binaries), strict=True):
        if text := fault(case, kube, berth):
            failed += 1
            step(f"{case.name}: {text}")
            if inputs:
                inputs.mkdir(parents=True, exist_ok=True)
                (inputs / f"{options.seed}-{case.name}.json").write_text(json.dumps(case.plan_input(), indent=1))
        else:
            better += case.measure(berth.hosts) < case.measure(kube.hosts)
    step(f"Berth is better in {better} cases, and as good in {len(cases) - better - failed}")
    if failed:
        sys.exit(f"e2e: {failed} cases failed; to repeat one, add --seed {options.seed} --only NAME")
    step("the wishes passed")


if __name__ == "__main__":
    main()
