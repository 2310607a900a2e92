#!/usr/bin/env python3
"""Measures the controller's CPU time for one change, in a large cluster and in one of a tenth its size.

Each node runs 11 pods, of DaemonSets, Deployments, Jobs and gangs. About half of the GPUs are requested. Nodes have
NVLink domains, DRA devices and a host port in use. Every fourth Deployment has anti-affinity and a disruption budget.
The controller has its default settings. This script is its API server, on loopback.

  pod      a Job is created, and its pod is created, bound and started; one after the other, at most ten a second
  replica  the same for a further replica with anti-affinity, whose budget then changes
  spread   the same, if the replica must also spread over the zones
  large    the same for a Deployment, and for an indexed Job of tasks, that have a pod on every second node
  gang     the same for a Job that is a gang of eight; at most two a second
  urgent   the same for a pod that has to preempt another; at most one every two seconds
  status   a running pod gets a new status, and a node sends a heartbeat; ten a second
  node     a node joins with its devices and daemons, and a new pod follows, every two seconds; then these nodes leave
  leaving  a new pod, while a tenth of all pods are terminating

Background work (analyses and the status of pods) covers the whole cluster and takes a fixed share of the
time, so the table shows the CPU time without and with it. Fewer cycles in the large cluster mean that changes had to
share one.
"""
import argparse
import copy
import dataclasses
import pathlib
import queue
import signal
import sys
import tempfile
import time
from collections.abc import Callable, Iterator

sys.path.extend(str(pathlib.Path(__file__).resolve().parents[2] / name) for name in ["Scripts", "e2e/harness"])
from harness import production, workloads
from harness.canned_server import CannedServer
from harness.objects import OWN_BINDING, Object, heartbeat_status, join_gang, node, pod, running_status
from harness.processes import Controller, cpu_seconds, wait_until_quiet

CHANGES = ["pod", "replica", "spread", "large", "gang", "urgent", "status", "node", "leaving"]
# Besides those of the two large workloads.
PODS_PER_NODE = 10
# What these pods leave of a node.
FREE_CPU = 64
# The controller imports a change after at most this time.
IMPORT_PAUSE_SECONDS = 2
# New pods are measured for longer, because their analyses pause for up to 30 s.
POD_SPAN_FACTOR = 6
BESIDE_TERMINATING = "a new pod beside terminating pods"


@dataclasses.dataclass
class Cost:
    """Of one change."""
    foreground_millis: float
    total_millis: float
    cycles: float


def started(pods: list[Object]) -> list[Object]:
    status = running_status()
    return [one | {"status": status} for one in pods]


def sibling_of(running: Object, name: str) -> Object:
    """A new pod with the same owner."""
    new = pod(name, 1, **OWN_BINDING)
    new["metadata"] |= {key: copy.copy(running["metadata"][key]) for key in ("namespace", "labels", "ownerReferences")}
    return new


def daemons_on(names: list[str]) -> tuple[list[Object], list[Object]]:
    """The DaemonSets and their pods. Those of the first have a host port."""
    daemon_sets, daemons = workloads.daemon_sets(names)
    return daemon_sets, [*map(production.with_host_port, daemons[:len(names)]), *daemons[len(names):]]


class Run:
    """One controller in one cluster."""

    def __init__(self, berth: str, node_count: int, folder: pathlib.Path, keeps_events_apart: bool = False) -> None:
        self.keeps_events_apart = keeps_events_apart
        self.nodes = [production.with_nvlink_domain(node(index)) for index in range(node_count)]
        names = [one["metadata"]["name"] for one in self.nodes]
        self.daemon_sets, daemons = daemons_on(names)
        self.pods = [pod(f"pod-{index}", index // workloads.MIX_SIZE % 2, nodeName=names[index % node_count])
                     for index in range(PODS_PER_NODE * node_count - len(daemons))]
        owners = workloads.own_running(self.pods)
        firsts = range(workloads.MIX_SIZE, len(self.pods) - workloads.MIX_SIZE, 4 * workloads.MIX_SIZE)
        self.services = [self.pods[first] for first in firsts]
        """One replica of each Deployment that has anti-affinity."""
        for replica in (one for first in firsts for one in self.pods[first:first + workloads.REPLICA_COUNT]):
            production.keep_apart(replica)
        items = [*self.nodes, production.DEVICE_CLASS, *map(production.network_cards, self.nodes), *self.daemon_sets,
                 *owners, *(production.budget(one, 1) for one in self.services), *started(daemons + self.pods)]
        self.replicas = [pod(f"web-{name}", 0, cpu=0, nodeName=name) for name in names[::2]]
        self.tasks = [pod(f"task-{name}", 1, cpu=0, nodeName=name) for name in names[1::2]]
        self.deployment, self.task_job = workloads.deployment(self.replicas), workloads.task_job(self.tasks)
        items += [*self.deployment, self.task_job, *started(self.replicas + self.tasks)]
        self.server = CannedServer(items, folder / "kubeconfig")
        self.controller = Controller(berth, folder / "kubeconfig")

    def keep_next_event_apart(self) -> None:
        """Otherwise chance decides which events share an import and a cycle."""
        if self.keeps_events_apart:
            wait_until_quiet([self.controller.process], cores=0.1, seconds=1)

    def start(self, pods: list[Object]) -> None:
        self.keep_next_event_apart()
        for one in pods:
            self.server.put(one | {"status": {"phase": "Pending"}})
        try:
            bound = [self.server.bound.get(timeout=120) for _ in pods]
        except queue.Empty:
            sys.exit(f"the pod {pods[0]['metadata']['name']} was not bound within 120 s; is the cluster full?")
        # A kubelet is never so quick that the start arrives with the binding.
        time.sleep(0.05)
        self.keep_next_event_apart()
        for one in started(bound):
            self.server.put(one)

    def add_job(self, pods: list[Object]) -> None:
        self.server.put(workloads.job(pods))
        self.start(pods)

    def add_pod(self, number: int) -> None:
        self.add_job([pod(f"new-{number}", 1, **OWN_BINDING)])

    def add_urgent_pod(self, number: int) -> None:
        self.add_job([pod(f"urgent-{number}", 0, cpu=FREE_CPU + 1, priority=1000, **OWN_BINDING)])

    def add_gang(self, number: int) -> None:
        members = [pod(f"member-{number}-{rank}", 1, **OWN_BINDING) for rank in range(workloads.GANG_SIZE)]
        self.add_job([join_gang(one, f"new-gang-{number}", len(members)) for one in members])

    def grow_deployment(self, number: int) -> None:
        self.start([sibling_of(self.replicas[0], f"web-{number}")])
        for owner in self.deployment:
            self.server.put(owner | {"status": {"replicas": len(self.replicas) + number + 1}})

    def add_task(self, number: int) -> None:
        self.start([workloads.with_index(sibling_of(self.tasks[0], f"task-{number}"), len(self.tasks) + number)])
        self.server.put(self.task_job | {"status": {"active": len(self.tasks) + number + 1}})

    def add_replica(self, number: int, spreads: bool = False) -> None:
        name = f"{'spreading' if spreads else 'replica'}-{number}"
        new = sibling_of(self.services[number % len(self.services)], name)
        production.keep_apart(new)
        if spreads:
            production.spread_over_zones(new)
        self.start([new])
        self.server.put(production.budget(new, 2 + number + spreads))

    def terminate_pods(self) -> None:
        for one in started(self.pods[::8]):
            self.server.put(one | {"metadata": one["metadata"] | {"deletionTimestamp": "2100-01-01T00:00:00Z"}})

    def report_status(self, number: int) -> None:
        self.server.put(*started([self.pods[number % len(self.pods)]]))
        reporting = self.nodes[number % len(self.nodes)]
        reporting["status"] |= heartbeat_status()
        self.server.put(reporting)

    def further_node(self, number: int) -> list[Object]:
        """The node, and then its devices and pods."""
        further = production.with_nvlink_domain(node(len(self.nodes) + number))
        return [further, production.network_cards(further), *started(daemons_on([further["metadata"]["name"]])[1])]

    def add_node(self, number: int) -> None:
        for item in self.further_node(number):
            self.server.put(item)
        for daemon_set in self.daemon_sets:
            self.server.put(daemon_set | {"status": {"desiredNumberScheduled": len(self.nodes) + number + 1}})
        self.add_job([pod(f"follower-{number}", 1, **OWN_BINDING)])

    def remove_node(self, number: int) -> None:
        for item in reversed(self.further_node(number)):
            self.server.delete(item)

    def totals(self) -> tuple[float, float, float]:
        """CPU seconds, those of background work, and cycles. Waits first, because only finished work is counted."""
        wait_until_quiet([self.controller.process], cores=0.005, seconds=IMPORT_PAUSE_SECONDS)
        cpu, metrics = cpu_seconds([self.controller.process]), self.controller.metrics()
        if findings := metrics.get("berth_import_findings"):
            sys.exit(f"the controller could not read {findings:.0f} objects or fields")
        background = sum(value for name, value in metrics.items() if "background_duration_seconds_sum" in name)
        return cpu, background, metrics["berth_cycle_duration_seconds_count"]

    def costs(self, changes: list[str], seconds: float) -> Iterator[tuple[str, Cost]]:
        rows: dict[str, list[tuple[str, Callable[[int], None], float]]] = {
            "pod": [("a new pod", self.add_pod, 0.1)],
            "replica": [("a replica with anti-affinity", self.add_replica, 0.1)],
            "spread": [("a replica that spreads", lambda number: self.add_replica(number, spreads=True), 0.1)],
            "large": [("a replica of a large Deployment", self.grow_deployment, 0.1),
                      ("a task of a large Job", self.add_task, 0.1)],
            "gang": [("a gang of 8", self.add_gang, 0.5)],
            "urgent": [("a pod that preempts", self.add_urgent_pod, 2)],
            "leaving": [(BESIDE_TERMINATING, lambda number: self.add_pod(-2 - number), 0.1)],
            "status": [("a pod's status and a heartbeat", self.report_status, 0.1)],
            "node": [("a node joins, and a new pod", self.add_node, IMPORT_PAUSE_SECONDS),
                     ("a node leaves", self.remove_node, IMPORT_PAUSE_SECONDS)]}
        self.controller.wait_until_leading()
        # The first pod pays for what the controller prepares only once.
        self.add_pod(-1)
        self.add_replica(-1, spreads=True)
        before = self.totals()
        for title, change, interval in (row for name in changes for row in rows[name]):
            print(f"{len(self.nodes):,} nodes, process {self.controller.process.pid}: {title}", file=sys.stderr)
            if title == BESIDE_TERMINATING:
                self.terminate_pods()
                before = self.totals()
            span = seconds * (POD_SPAN_FACTOR if change == self.add_pod else 1)
            count, due, end = 0, 0.0, time.monotonic() + 2 * span
            while count < span / interval and time.monotonic() < end:
                time.sleep(max(0, due - time.monotonic()))
                due = time.monotonic() + interval
                change(count)
                count += 1
            after = self.totals()
            cpu, background, cycles = ((new - old) / count for new, old in zip(after, before, strict=True))
            yield title, Cost(1000 * (cpu - background), 1000 * cpu, cycles)
            before = after


def measure(options: argparse.Namespace, node_count: int) -> dict[str, Cost]:
    with tempfile.TemporaryDirectory() as folder:
        run = Run(options.berth, node_count, pathlib.Path(folder))
        try:
            return dict(run.costs(options.only, options.seconds))
        finally:
            run.controller.process.kill()
            run.controller.process.wait()
            run.server.shutdown()


def main() -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("berth", help="an optimised executable")
    parser.add_argument("--nodes", type=int, default=10_000, help="of the large cluster")
    parser.add_argument("--seconds", type=float, default=8, help="for each figure")
    parser.add_argument("--only", nargs="+", choices=CHANGES, default=CHANGES)
    options = parser.parse_args()
    if options.nodes < 10 or options.seconds < 1:
        parser.error("--nodes must be at least 10, and --seconds at least 1")
    small, large = measure(options, options.nodes // 10), measure(options, options.nodes)
    print(f"| change | CPU at {options.nodes // 10:,} / {options.nodes:,} nodes | ratio "
          "| with background work | ratio | cycles |\n|---|--:|--:|--:|--:|--:|")
    for title, few in small.items():
        many = large[title]
        pairs = [(few.foreground_millis, many.foreground_millis), (few.total_millis, many.total_millis)]
        cells = " | ".join(f"{less:.1f} / {more:.1f} ms | {more / less:.1f}" for less, more in pairs)
        print(f"| {title} | {cells} | {few.cycles:.1f} / {many.cycles:.1f} |")


if __name__ == "__main__":
    main()
