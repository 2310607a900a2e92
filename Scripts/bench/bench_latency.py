#!/usr/bin/env python3
"""Measures the time from a pod's creation to its binding, for the controller and for kube-scheduler, side by side.

It starts the etcd, kube-apiserver and kube-scheduler in KUBERNETES_BIN or on PATH, on loopback. The nodes of the openb
trace are half full. The running pods belong to Deployments, Jobs and gangs in three namespaces, and to two DaemonSets.
Jobs with one pod of the trace's mix arrive ten a second, and as many running pods are deleted. Meanwhile nodes send
heartbeats, and pods get new statuses. The controller has its default settings.

  openb    the trace's 1,213 nodes; a request for a part of a GPU counts as a whole one. Also a gang of 64
  shared   the same with parts of GPUs, which kube-scheduler does not know
  large    5,000 nodes
  backlog  5,000 gangs of 2 to 4 pods wait, because they require more GPUs in one rack than any rack has
  queue    1,000 gangs of 2 to 4 pods wait their turn for a full pool of 8 more nodes
  services the same queue, but the pods that come and go have no GPUs, and run on 100 nodes without any
  gangs    5,000 nodes, and each running or arriving pod is a gang of its own
  apart    5,000 nodes, and pods arrive in applications of ten, with anti-affinity between the pods of one application
"""
import argparse
import copy
import itertools
import json
import pathlib
import random
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator

sys.path.extend(str(pathlib.Path(__file__).resolve().parents[2] / name) for name in ["Scripts", "e2e/harness"])
from harness import arrivals, objects, workloads
from harness.busy_cluster import BusyCluster
from harness.client import Client
from harness.objects import GATED, GPU, OWN_BINDING, POD_GROUP, RACK, Object, collection_path, join_gang, path, pod
from harness.processes import Controller, Process, cpu_seconds, peak_mebibytes, wait_until_quiet
from real_plane import RealPlane, missing_programs

CLUSTERS = ["openb", "shared", "large", "backlog", "queue", "services", "gangs", "apart"]
POOL: str = "example.com/pool"
ANALYSES: str = 'berth_background_duration_seconds_count{work="analysis"}'


def amounts(pod: Object) -> list[float]:
    """Thousandths of cores, MiB, and GPUs. A part of a GPU counts as a whole one, so that it surely fits."""
    requests = pod["spec"]["containers"][0]["resources"]["requests"]
    gpus = int(requests.get(GPU, "gpu-fraction" in pod["metadata"].get("annotations", {})))
    return [int(requests["cpu"][:-1]), int(requests["memory"][:-2]), gpus]


class Cluster:
    """The nodes and running pods of one benchmark, and further pods of the same mix."""

    def __init__(self, traces: pathlib.Path, name: str) -> None:
        files = ["openb_node_list_gpu_node.csv", "openb_pod_list_default.csv", "arrivals/default_pods.csv.gz"]
        command = [str(pathlib.Path(__file__).with_name("openb_manifests.py")), *(str(traces / file) for file in files)]
        items = json.loads(subprocess.check_output([*command, "42"]))["items"]
        kinds = [item for item in items if item["kind"] == "Node"]
        count = 5000 if name in ("large", "gangs", "apart") else len(kinds)
        self.nodes = [self.node(kinds[index % len(kinds)], index) for index in range(count)]
        self.mix = self.pods([item for item in items if item["kind"] == "Pod"], shares=name == "shared")
        if name == "gangs":
            self.mix = (join_gang(one, one["metadata"]["name"], 1) for one in self.mix)
        self.running = self.fill_half()
        if name == "apart":
            self.mix = itertools.starmap(self.apart, enumerate(self.mix))
        if name in ("queue", "services"):
            self.running += [pod(f"holds-{node}", 8, nodeName=node) for node in self.add_pool("full", 8, gpus=8)]
        if name == "services":
            self.mix = (pod(f"web-{number}", 0, cpu=1, nodeSelector={POOL: "web"}) for number in itertools.count())
            # The first running pods are the ones that leave.
            nodes = 20 * self.add_pool("web", 100, gpus=0)
            self.running[:0] = [pod(f"old-{number}", 0, cpu=1, nodeName=node) for number, node in enumerate(nodes)]

    def add_pool(self, name: str, count: int, gpus: int) -> list[str]:
        """Returns the names of the new nodes."""
        for _ in range(count):
            self.nodes.append(self.node(objects.node(0, gpus), len(self.nodes)))
            self.nodes[-1]["metadata"]["labels"][POOL] = name
        return [node["metadata"]["name"] for node in self.nodes[-count:]]

    @staticmethod
    def node(kind: Object, index: int) -> Object:
        node = copy.deepcopy(kind)
        node["metadata"]["name"] = name = f"node-{index}"
        node["metadata"]["labels"] |= {"kubernetes.io/hostname": name, RACK: f"rack-{index // 2}"}
        return node

    @staticmethod
    def pods(kinds: list[Object], shares: bool) -> Iterator[Object]:
        for number, kind in enumerate(itertools.cycle(kinds)):
            made = copy.deepcopy(kind)
            made["metadata"] |= {"name": f"pod-{number}", "namespace": "default"}
            if not shares and made["metadata"].pop("annotations", None):
                for limits in made["spec"]["containers"][0]["resources"].values():
                    limits[GPU] = "1"
            yield made

    @staticmethod
    def apart(number: int, replica: Object) -> Object:
        labels = {"app": f"app-{number // 10}"}
        replica["metadata"]["labels"] = replica["metadata"].get("labels", {}) | labels
        term = {"labelSelector": {"matchLabels": labels}, "topologyKey": "kubernetes.io/hostname"}
        anti_affinity = {"requiredDuringSchedulingIgnoredDuringExecution": [term]}
        replica["spec"]["affinity"] = replica["spec"].get("affinity", {}) | {"podAntiAffinity": anti_affinity}
        return replica

    def fill_half(self) -> list[Object]:
        """Puts pods on random nodes of two thirds of the cluster, until half of all GPUs are requested."""
        chance = random.Random(1)
        room = {
            node["metadata"]["name"]: [int(have["cpu"][:-1]), int(have["memory"][:-2]), float(have.get(GPU, 0))]
            for node in self.nodes for have in [node["status"]["allocatable"]]}
        names = chance.sample(sorted(room), len(room) * 2 // 3)
        left, running = sum(free[2] for free in room.values()) / 2, []
        while left > 0:
            made = next(self.mix)
            needs = amounts(made)
            for name in chance.choices(names, k=30):
                after = [free - need for free, need in zip(room[name], needs, strict=True)]
                if min(after) >= 0:
                    room[name], left, made["spec"]["nodeName"] = after, left - needs[2], name
                    running.append(made)
                    break
        return running


def waiting_gangs() -> list[Object]:
    """Racks have two nodes. A gang of 3 or 4 nodes fits in none, and neither do 2 members with more CPU than a node."""
    chance, items = random.Random(2), []
    for number in range(5000):
        size = chance.choice([2, 3, 4])
        cpu = chance.choice([130, 160] if size == 2 else [32, 64, 88])
        name = f"waits-{number}"
        members = [join_gang(pod(f"{name}-{rank}", 8, cpu, **GATED), name, size) for rank in range(size)]
        for member in members:
            member["metadata"]["annotations"]["berth.dev/topology-required"] = RACK
        items += [workloads.job(members), *members]
    return items


def queued_gangs() -> list[Object]:
    items: list[Object] = []
    for number in range(1000):
        name, size = f"waits-{number}", 2 + number % 3
        members = [pod(f"{name}-{rank}", 8, nodeSelector={POOL: "full"}, **GATED) for rank in range(size)]
        items += [workloads.job([join_gang(member, name, size) for member in members]), *members]
    return items


class Run:
    """One control plane with one cluster."""

    def __init__(self, options: argparse.Namespace, name: str, plane: RealPlane) -> None:
        self.options, self.name, self.plane = options, name, plane
        self.cluster = Cluster(options.traces, name)
        self.client = Client(plane.connect)
        self.client.create_all(self.cluster.nodes)
        names = [node["metadata"]["name"] for node in self.cluster.nodes]
        self.busy = BusyCluster(self.client, names, self.cluster.running)
        if name == "backlog":
            self.client.create_all(waiting_gangs())
        if name in ("queue", "services"):
            self.client.create_all(queued_gangs())
        self.controller: Controller | None = None

    def analysis_count(self) -> int:
        return int(self.controller.metrics().get(ANALYSES, 0)) if self.controller else 0

    def settle(self) -> None:
        """Waits until all processes together use less than a fifth of a core, as after the last status is written."""
        wait_until_quiet(self.plane.processes, cores=0.2, seconds=3)

    def start_controller(self) -> Process:
        self.controller = controller = Controller(self.options.berth, self.plane.kubeconfig)
        self.plane.processes.append(controller.process)
        controller.wait_until_leading()
        return controller.process

    def measure(self, title: str, spec: Object, processes: list[Process]) -> None:
        self.settle()
        pods = list(itertools.islice(self.cluster.mix, self.options.pods))
        for one in pods:
            one["spec"] |= spec
        analyses = self.analysis_count()
        leaving, before = self.busy.take_leaving(len(pods)), cpu_seconds(processes)
        with self.busy.reporting():
            found = arrivals.measure(self.client, pods, 10, leaving)
        cpu = (cpu_seconds(processes) - before) / len(pods) * 1000
        times = f"{found.millis(50):.0f} / {found.millis(99):.0f} ms"
        if found.pending:
            times += f"; {found.pending} pending"
        memory = " + ".join(str(peak_mebibytes(process)) for process in processes)
        analyses = self.analysis_count() - analyses
        print(f"| {self.name} | {title} | {times} | {cpu:.1f} ms | {memory} MiB | {analyses} |", flush=True)

    def measure_gang(self, title: str, gated: bool) -> None:
        self.settle()
        name, spec = ("gated", GATED) if gated else ("bound", OWN_BINDING)
        members = [join_gang(pod(f"{name}-{rank}", 8, **spec), name, 64) for rank in range(64)]
        job, bindings = workloads.job(members), arrivals.Bindings(self.client, members)
        with self.busy.reporting():
            self.client.create_all([job, *members])
            created = time.monotonic()
            bindings.wait(60)
        if len(bindings.times) < 64:
            sys.exit(f"only {len(bindings.times)} of the gang's 64 pods were bound")
        millis = (max(bindings.times.values()) - created) * 1000
        title = f"gang of 64, {title}: last creation to last binding"
        print(f"| {self.name} | {title} | {millis:.0f} ms | | | |", flush=True)
        # The cluster has too few empty nodes for two such gangs.
        self.client.call("DELETE", f"{path(job)}?propagationPolicy=Background")
        self.client.call("DELETE", f"{collection_path(members[0])}?labelSelector={POD_GROUP}%3D{name}")

    def run(self) -> None:
        if self.name != "shared":
            self.measure("kube-scheduler alone", {}, [self.plane.scheduler])
        controller = self.start_controller()
        self.measure("`schedulerName: berth`", OWN_BINDING, [controller])
        self.measure("behind the gate", GATED, [controller, self.plane.scheduler])
        if self.name == "openb":
            self.measure_gang("`schedulerName: berth`", gated=False)
            self.measure_gang("behind the gate", gated=True)


def main() -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("berth", help="an optimised executable")
    parser.add_argument("traces", type=pathlib.Path, help="the folder of the openb traces")
    parser.add_argument("--only", nargs="+", choices=CLUSTERS, default=CLUSTERS)
    parser.add_argument("--pods", type=int, default=300, help="pods for each figure")
    options = parser.parse_args()
    if missing := missing_programs(("etcd", "kube-apiserver", "kube-scheduler")):
        parser.error(f"neither on PATH nor in KUBERNETES_BIN: {', '.join(missing)}")
    print("| cluster | placed by | creation to binding, p50 / p99 | CPU a pod | peak memory | analyses |")
    print("|---|---|--:|--:|--:|--:|")
    for name in options.only:
        with tempfile.TemporaryDirectory() as folder:
            # The admission plugin would taint new nodes until a controller finds them ready.
            flags = ["--disable-admission-plugins=TaintNodesByCondition"]
            plane = RealPlane(folder, controllers=False, apiserver_flags=flags)
            try:
                Run(options, name, plane).run()
            finally:
                plane.stop()


if __name__ == "__main__":
    main()
