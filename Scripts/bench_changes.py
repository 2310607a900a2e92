#!/usr/bin/env python3
"""Measures the controller's CPU time for one change, in a large cluster and in one of a tenth its size.

Each node runs ten pods, of DaemonSets, Deployments, Jobs and gangs, and half of the GPUs are requested. The controller
has its default settings. This script is its API server, on loopback.

  pod      a Job is created, and its pod is created, bound and started; one after the other, at most ten a second
  status   a running pod gets a new status, and a node sends a heartbeat; ten a second
  node     a node joins with the pods of its DaemonSets, one every two seconds; then these nodes leave

Analyses and fill plans cover the whole cluster and take a fixed share of the time, so the table shows the CPU time
without and with them. Fewer cycles in the large cluster mean that changes had to share one.
"""
import argparse
import dataclasses
import pathlib
import queue
import signal
import sys
import tempfile
import time
from collections.abc import Callable, Iterator

from harness import workloads
from harness.canned_server import CannedServer
from harness.objects import OWN_BINDING, Object, heartbeat_status, node, pod, running_status
from harness.processes import Controller, cpu_seconds, wait_until_quiet

CHANGES = ["pod", "status", "node"]
PODS_PER_NODE = 10
# The controller imports a change after at most this time.
IMPORT_PAUSE_SECONDS = 2
# New pods are measured for longer, because their analyses pause for up to 30 s.
POD_SPAN_FACTOR = 6


@dataclasses.dataclass
class Cost:
    """Of one change."""
    foreground_millis: float
    total_millis: float
    cycles: float


def started(pods: list[Object]) -> list[Object]:
    status = running_status()
    return [one | {"status": status} for one in pods]


class Run:
    """One controller in one cluster."""

    def __init__(self, berth: str, node_count: int, folder: pathlib.Path) -> None:
        self.nodes = [node(index) for index in range(node_count)]
        names = [one["metadata"]["name"] for one in self.nodes]
        daemon_sets, daemons = workloads.daemon_sets(names)
        self.pods = [pod(f"pod-{index}", index // workloads.MIX_SIZE % 2, nodeName=names[index % node_count])
                     for index in range(PODS_PER_NODE * node_count - len(daemons))]
        items = [*self.nodes, *daemon_sets, *workloads.own_running(self.pods), *started(daemons + self.pods)]
        self.server = CannedServer(items, folder / "kubeconfig")
        self.controller = Controller(berth, folder / "kubeconfig")

    def add_pod(self, number: int) -> None:
        new = pod(f"new-{number}", 1, **OWN_BINDING)
        self.server.put(workloads.job([new]))
        self.server.put(new | {"status": {"phase": "Pending"}})
        try:
            bound = self.server.bound.get(timeout=120)
        except queue.Empty:
            sys.exit(f"the pod new-{number} was not bound within 120 s; is the cluster full?")
        # A kubelet is never so quick that the start arrives with the binding.
        time.sleep(0.05)
        self.server.put(*started([bound]))

    def report_status(self, number: int) -> None:
        self.server.put(*started([self.pods[number % len(self.pods)]]))
        reporting = self.nodes[number % len(self.nodes)]
        reporting["status"] |= heartbeat_status()
        self.server.put(reporting)

    def further_node(self, number: int) -> list[Object]:
        """The node, and then its pods."""
        further = node(len(self.nodes) + number)
        return [further, *started(workloads.daemon_sets([further["metadata"]["name"]])[1])]

    def add_node(self, number: int) -> None:
        for item in self.further_node(number):
            self.server.put(item)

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
            "status": [("a pod's status and a heartbeat", self.report_status, 0.1)],
            "node": [("a node joins", self.add_node, IMPORT_PAUSE_SECONDS),
                     ("a node leaves", self.remove_node, IMPORT_PAUSE_SECONDS)]}
        self.controller.wait_until_leading()
        # The first pod pays for what the controller prepares only once.
        self.add_pod(-1)
        before = self.totals()
        for title, change, interval in (row for name in changes for row in rows[name]):
            print(f"{len(self.nodes):,} nodes, process {self.controller.process.pid}: {title}", file=sys.stderr)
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
          "| with analyses and fill plans | ratio | cycles |\n|---|--:|--:|--:|--:|--:|")
    for title, few in small.items():
        many = large[title]
        pairs = [(few.foreground_millis, many.foreground_millis), (few.total_millis, many.total_millis)]
        cells = " | ".join(f"{less:.1f} / {more:.1f} ms | {more / less:.1f}" for less, more in pairs)
        print(f"| {title} | {cells} | {few.cycles:.1f} / {many.cycles:.1f} |")


if __name__ == "__main__":
    main()
