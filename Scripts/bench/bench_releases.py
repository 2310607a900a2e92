#!/usr/bin/env python3
"""Measures how fast pods get their nodes from the built controller, and tries whether a gang is ever started in part.

usage: bench_releases.py BIN [--real] [--nodes 5000] [--pods 1000] [--only PART ...] [--seed 1] [--config berth.yaml]

BIN is the folder with builds of `berth` and `fake-apiserver`. With --real the etcd, kube-apiserver and kube-scheduler in KUBERNETES_BIN or on PATH are
started on loopback in place of the fake server; their nodes are API objects without a machine. Nothing is installed: plain Python 3, and openssl
for the real API server's keys.

  own     one-GPU pods with `schedulerName: berth`, which the controller binds itself: pods a second from the first to the last
  gated   the same with the gate `berth.dev/placement`, which kube-scheduler binds after their release
  plain   the same without gate and controller: what kube-scheduler does alone, to compare; with --real
  races   gangs that need whole nodes, while ordinary pods that ask for CPU alone are created beside them
  kills   the same, and the controller is killed and started again every few seconds

In the first three, the pods belong to Jobs of ten. Each node already runs two DaemonSets and a pod of a Deployment, Job or gang, and sends heartbeats.
One JSON line per part. `races` and `kills` end with status 1 if a gang stands in part, or a node is over-committed.
"""
import argparse
import collections
import http.client
import json
import os
import pathlib
import random
import signal
import subprocess
import sys
import tempfile
import threading
import time

sys.path.extend(str(pathlib.Path(__file__).resolve().parents[2] / name) for name in ["Scripts", "e2e/harness"])
from harness import objects, workloads
from harness.arrivals import Bindings
from harness.busy_cluster import BusyCluster
from harness.client import Client
from real_plane import TOKEN, RealPlane, missing_programs, wait_for

PODS = "/api/v1/namespaces/default/pods"
CPU_PER_NODE = 96


class FakePlane:
    """The fake API server with its simulated scheduler."""

    def __init__(self, options, folder):
        self.kubeconfig = folder / "kubeconfig"
        self.processes = [subprocess.Popen(
            [options.binaries / "fake-apiserver", "--kubeconfig", self.kubeconfig, "--scheduler",
             "--nodes", f"{options.nodes}xgpu:8"], stdout=subprocess.DEVNULL)]
        wait_for("the API server is up", self.kubeconfig.exists)
        self.port = int(self.kubeconfig.read_text().split("127.0.0.1:")[1].split('"')[0])

    def connect(self):
        return http.client.HTTPConnection("127.0.0.1", self.port, timeout=120)

    def stop(self):
        for process in reversed(self.processes):
            process.terminate()
            process.wait()


def real_plane(options, folder):
    # The admission plugin taints new nodes until a controller finds them ready.
    plane = RealPlane(folder, controllers=False, apiserver_flags=["--disable-admission-plugins=TaintNodesByCondition"])
    in_parallel(plane, "POST", "/api/v1/nodes", [node(index) for index in range(options.nodes)])
    return plane


def headers(connection):
    """The fake server knows no token, and asks for none."""
    isReal = isinstance(connection, http.client.HTTPSConnection)
    return {"Content-Type": "application/json"} | ({"Authorization": f"Bearer {TOKEN}"} if isReal else {})


def call(connection, method, path, body=None):
    connection.request(method, path, body and json.dumps(body), headers(connection))
    answer = connection.getresponse()
    text = answer.read()
    if answer.status >= 300:
        sys.exit(f"bench: {method} {path}: {answer.status} {text.decode()[:300]}")
    return json.loads(text)


def in_parallel(plane, method, path, bodies, threads=4):
    def work(part):
        connection = plane.connect()
        for body in part:
            call(connection, method, path, body)

    workers = [threading.Thread(target=work, args=(bodies[index::threads],)) for index in range(threads)]
    for worker in workers:
        worker.start()
    for worker in workers:
        worker.join()


def node(index):
    name, amounts = f"gpu-{index}", {"cpu": str(CPU_PER_NODE), "memory": "1000Gi", "pods": "110", "nvidia.com/gpu": "8"}
    return {"metadata": {"name": name, "labels": {"kubernetes.io/hostname": name}},
            "status": {"allocatable": amounts, "capacity": amounts, "conditions": [{"type": "Ready", "status": "True"}]}}


def pod(name, gpus, cpu=4, gated=False, group=None):
    amounts = {"cpu": str(cpu)} | ({"nvidia.com/gpu": str(gpus)} if gpus else {})
    spec = {"containers": [{"name": "main", "image": "none", "resources": {"requests": amounts, "limits": amounts}}],
            "terminationGracePeriodSeconds": 0}
    if gated:
        spec["schedulingGates"] = [{"name": "berth.dev/placement"}]
    metadata = {"name": name, "labels": {}}
    if group:
        metadata["labels"] = {"berth.dev/pod-group": group[0]}
        metadata["annotations"] = {"berth.dev/min-member": str(group[1])}
    return {"metadata": metadata, "spec": spec}


class Controller:
    def __init__(self, options, plane, folder):
        self.command = [
            options.binaries / "berth", "controller", "--kubeconfig", plane.kubeconfig, "--lease-namespace", "default",
            "--http-listen", "127.0.0.1:0", *(["--config", options.config] if options.config else [])]
        self.log, self.plane = open(folder / "controller.log", "a"), plane
        self.start()

    def start(self):
        self.process = subprocess.Popen(self.command, stderr=self.log, stdout=self.log)
        # Ended with the control plane, whatever goes wrong here.
        self.plane.processes.append(self.process)

    def cpu_seconds(self):
        """What its process has used so far, which other work on the machine does not change much."""
        fields = pathlib.Path(f"/proc/{self.process.pid}/stat").read_text().rsplit(")", 1)[1].split()
        return sum(map(int, fields[11:13])) / os.sysconf("SC_CLK_TCK")

    def kill(self):
        self.process.kill()
        self.process.wait()

    def stop(self):
        self.process.terminate()
        self.process.wait()


def measure_rate(part, options, plane, folder):
    client = Client(plane.connect)
    names = [one["metadata"]["name"] for one in client.call("GET", "/api/v1/nodes")["items"]]
    cluster = BusyCluster(client, names, [objects.pod(f"running-{i}", 4, nodeName=name) for i, name in enumerate(names)])
    spec = {"own": objects.OWN_BINDING, "gated": objects.GATED, "plain": {}}[part]
    pods = [objects.pod(f"{part}-{i}", 1, **spec) for i in range(options.pods)]
    bindings = Bindings(client, pods)
    if part == "plain":
        plane.scheduler.send_signal(signal.SIGSTOP)
    client.create_all([workloads.job(pods[i:i + 10]) for i in range(0, len(pods), 10)] + pods)
    if part == "plain":
        plane.scheduler.send_signal(signal.SIGCONT)
    controller = None if part == "plain" else Controller(options, plane, folder)
    with cluster.reporting():
        wait_for("all pods are bound", lambda: len(bindings.times) >= options.pods)
    times = sorted(bindings.times.values())
    # From the first binding that the watch has shown, so that the controller's start is not counted.
    print(json.dumps({"part": part, "nodes": options.nodes, "pods": len(times),
                      "podsPerSecond": round((len(times) - 1) / max(times[-1] - times[0], 1e-9), 1),
                      "controllerCPUSeconds": controller and controller.cpu_seconds()}), flush=True)
    return True


def race(part, options, plane, folder):
    """Gangs of two to eight members with a node each, for as many nodes as there are, beside CPU pods for a third of them."""
    chance = random.Random(options.seed)
    controller = Controller(options, plane, folder)
    members, gangs = options.nodes, {}
    while members > 0:
        gangs[f"{part}-gang-{len(gangs)}"] = size = min(members, chance.randint(2, 8))
        members -= size
    kills, end = 0, time.monotonic() + options.seconds
    waiting = [(name, size) for name, size in gangs.items()]
    rivals = 0
    next_kill = time.monotonic() + chance.uniform(1, 5)
    while time.monotonic() < end:
        if waiting:
            name, size = waiting.pop()
            bodies = [pod(f"{name}-{i}", 8, cpu=90, gated=True, group=(name, size)) for i in range(size)]
            bodies += [pod(f"{part}-cpu-{rivals + i}", 0, cpu=12) for i in range(max(1, size // 3))]
            rivals += max(1, size // 3)
            chance.shuffle(bodies)
            in_parallel(plane, "POST", PODS, bodies)
        if part == "kills" and time.monotonic() > next_kill:
            controller.kill()
            controller.start()
            kills += 1
            next_kill = time.monotonic() + chance.uniform(5, 25)
        time.sleep(0.02)
    # What was released last is bound; a new leader waits for the old one's lease.
    time.sleep(options.settle)
    pods = call(plane.connect(), "GET", PODS)["items"]
    controller.stop()
    return report(part, pods, gangs, kills)


def report(part, pods, gangs, kills):
    bound = [one for one in pods if one["spec"].get("nodeName") and one["status"].get("phase") != "Failed"]
    standing = collections.Counter(one["metadata"]["labels"].get("berth.dev/pod-group") for one in bound)
    in_part = sorted(name for name, size in gangs.items() if 0 < standing[name] < size)
    used = collections.Counter()
    for one in bound:
        used[one["spec"]["nodeName"]] += int(one["spec"]["containers"][0]["resources"]["requests"]["cpu"])
    full = sorted(name for name, cpu in used.items() if cpu > CPU_PER_NODE)
    print(json.dumps({
        "part": part, "gangs": len(gangs), "whole": sum(standing[name] == size for name, size in gangs.items()),
        "inPart": len(in_part), "rivals": standing[None], "overcommittedNodes": len(full), "kills": kills}), flush=True)
    for name in in_part + full:
        print(f"bench: {name} is {'in part' if name in in_part else 'over-committed'}", file=sys.stderr)
    return not in_part and not full


PARTS = {"own": measure_rate, "gated": measure_rate, "plain": measure_rate, "races": race, "kills": race}


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binaries", type=pathlib.Path)
    parser.add_argument("--nodes", type=int, default=5000)
    parser.add_argument("--pods", type=int, default=1000)
    parser.add_argument("--race-nodes", type=int, default=60)
    parser.add_argument("--seconds", type=float, default=30, help="how long a race lasts")
    parser.add_argument("--settle", type=float, default=25, help="seconds from the end of a race to the count")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--config", help="the controller's configuration; `nominations: preemptors` shows what the races are without them")
    parser.add_argument("--only", nargs="+", choices=list(PARTS), default=list(PARTS))
    parser.add_argument("--real", action="store_true", help="beside a real control plane")
    options = parser.parse_args()
    missing = options.real and missing_programs(("etcd", "kube-apiserver", "kube-scheduler"))
    if missing:
        parser.error(f"neither on PATH nor in KUBERNETES_BIN: {', '.join(missing)}")
    if "plain" in options.only and not options.real:
        options.only = [part for part in options.only if part != "plain"]
    isGood = True
    for part in options.only:
        settings = argparse.Namespace(**vars(options))
        if PARTS[part] is race:
            settings.nodes = options.race_nodes
        with tempfile.TemporaryDirectory() as name:
            folder = pathlib.Path(name)
            plane = (real_plane if options.real else FakePlane)(settings, folder)
            try:
                isGood = PARTS[part](part, settings, plane, folder) and isGood
            finally:
                plane.stop()
    sys.exit(0 if isGood else 1)


if __name__ == "__main__":
    main()
