#!/usr/bin/env python3
"""Times each interface that users call, on a mixed cluster of a usual size and on one of ten times that size.

Prints one table, and sets no goal. "inf" means that --limit was reached. Times on the clock need a quiet machine.
"""
import argparse
import contextlib
import http.client
import json
import math
import os
import pathlib
import re
import resource
import signal
import ssl
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator

sys.path.extend(str(pathlib.Path(__file__).resolve().parents[2] / name) for name in ["Scripts", "e2e/harness"])
from harness.client import Client
from harness.objects import RACK, Object
from harness.processes import Controller, Process, cpu_seconds, peak_mebibytes
from interfaces.company import Company
from interfaces.probes import Probes
from interfaces.stand_ins import Karpenter, run_pods
from real_plane import wait_for
from stage import free_port

Row = tuple[str, str, float]
"""What was measured, the unit, and the value."""

PARTS = ("commands", "controller", "http")
PROBE_COUNT, CALL_COUNT = 3, 9
FILES, LIVE = "-f cluster.json --config berth.json", "--kubeconfig kubeconfig"
# `plan` and `explain` exit with 3 if pods stay pending, and `check` with 1 since no controller runs yet.
PENDING, PROBLEMS = 3, 1


class Run:
    """One cluster, in files and on a fake API server. `stack` ends the processes."""

    def __init__(self, options: argparse.Namespace, node_count: int, stack: contextlib.ExitStack) -> None:
        self.options, self.stack, self.company = options, stack, Company(node_count)
        self.folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="berth-bench-")))
        self.kubeconfig = self.folder / "kubeconfig"
        cluster = {"apiVersion": "v1", "kind": "List", "items": self.company.items}
        (self.folder / "cluster.json").write_text(json.dumps(cluster))
        (self.folder / "berth.json").write_text(json.dumps(self.company.settings))
        server = subprocess.Popen([options.folder / "fake-apiserver", *LIVE.split(), "--load", "cluster.json"],
                                  cwd=self.folder, stdout=subprocess.DEVNULL)
        self.end_later(server)
        # `cpu_seconds` ends the run if the server has failed.
        wait_for("the API server is up", lambda: cpu_seconds([server]) and self.kubeconfig.exists())
        port = int(re.findall(r"127\.0\.0\.1:(\d+)", self.kubeconfig.read_text())[0])
        self.client = Client(lambda: http.client.HTTPConnection("127.0.0.1", port, timeout=options.limit))
        # A member of the largest waiting gang, which is the least likely to start during the run.
        self.waiting = max((one for one in self.company.of_kind("Pod") if "nodeName" not in one["spec"]),
                           key=lambda one: int(one["metadata"]["annotations"].get("berth.dev/min-member", 1)))
        self.waiting_key = "{namespace}/{name}".format(**self.waiting["metadata"])

    def end_later(self, process: Process) -> None:
        self.stack.callback(process.wait)
        self.stack.callback(process.kill)

    def rows(self) -> Iterator[Row]:
        if "commands" in self.options.parts:
            yield from self.commands()
        if {"controller", "http"} & set(self.options.parts):
            yield from self.controller()

    def commands(self) -> Iterator[Row]:
        for what, arguments in {
            "plan -f": f"plan {FILES}",
            "plan -f -o json": f"plan {FILES} -o json",
            "plan -f -o html": f"plan {FILES} -o html",
            "explain -f": f"explain {self.waiting_key} {FILES}",
            "queue -f": f"queue {FILES}",
            "plan": f"plan {LIVE}",
            "pools": f"pools {LIVE}",
            "snapshot": f"snapshot {LIVE}",
            "drain --dry-run, of a rack": f"drain {LIVE} --dry-run -l {RACK}=p5-r0",
            "check": f"check {LIVE}",
            "cleanup --dry-run": f"cleanup {LIVE} --dry-run",
        }.items():
            yield f"berth {what}", "CPU s", self.command_seconds(arguments.split())

    def command_seconds(self, arguments: list[str]) -> float:
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        try:
            ended = subprocess.run([self.options.folder / "berth", *arguments], cwd=self.folder, text=True,
                                   stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, timeout=self.options.limit)
        except subprocess.TimeoutExpired:
            return math.inf
        if ended.returncode not in (0, PROBLEMS if arguments[0] == "check" else PENDING):
            sys.exit(f"berth {' '.join(arguments)} exited with {ended.returncode}:\n{ended.stderr[-2000:]}")
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime

    def controller(self) -> Iterator[Row]:
        run_pods(self.client)
        karpenter, webhook_port = Karpenter(self.client), free_port()
        controller = Controller(
            str(self.options.folder / "berth"), self.kubeconfig, "--config", str(self.folder / "berth.json"),
            "--lease-namespace", "berth-system", "--extender-listen", "127.0.0.1:0",
            "--webhook-listen", f"127.0.0.1:{webhook_port}")
        self.end_later(controller.process)
        controller.wait_until_leading()
        yield "controller: start to ready", "CPU s", cpu_seconds([controller.process])
        time.sleep(self.options.settle)
        if "controller" in self.options.parts:
            before = cpu_seconds([controller.process])
            time.sleep(self.options.idle)
            used = cpu_seconds([controller.process]) - before
            yield "controller: no arrivals", "% of a core", 100 * used / self.options.idle
        if "http" in self.options.parts:
            yield from self.calls(controller, webhook_port)
        if "controller" in self.options.parts:
            yield from self.reactions(Probes(self.client, karpenter, self.options.limit))
        yield "controller: peak memory", "MiB", peak_mebibytes(controller.process)

    def reactions(self, probes: Probes) -> Iterator[Row]:
        bindings = [probes.binding(f"fitting-{index}") for index in range(PROBE_COUNT)]
        yield "pod that fits, to its binding", "ms", 1000 * statistics.median(bindings)
        orders, reasons = zip(*[probes.order_and_reason(f"buying-{n}") for n in range(PROBE_COUNT)], strict=True)
        yield "pod that needs a machine, to its order", "s", statistics.median(orders)
        yield "pod that needs a machine, to its reason", "s", statistics.median(reasons)
        yield "spot notice, to the replacement's order", "s", probes.replacement("buying-0")

    def calls(self, controller: Controller, webhook_port: int) -> Iterator[Row]:
        for page in "/page.json", "/plan", "/queue.json", "/explain/NS/POD", "/metrics":
            target = page.replace("NS/POD", self.waiting_key)
            yield f"GET {page}", "ms", self.call_millis(controller.port("http"), target)
        asked = self.waiting | {"spec": self.waiting["spec"] | {"schedulerName": "default-scheduler"}}
        for verb in "/filter", "/prioritize":
            question = {"Pod": asked, "NodeNames": self.company.node_names}
            yield f"extender: {verb}", "ms", self.call_millis(controller.port("extender"), verb, question)
        # The fake API server has no MutatingWebhookConfiguration, in which the controller would publish its authority.
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE
        review = {"request": {"uid": "1", "operation": "CREATE", "kind": {"kind": "Pod"}, "object": asked}}
        yield "webhook, with its TLS handshake", "ms", self.call_millis(webhook_port, "/", review, tls)

    def call_millis(self, port: int, target: str, body: Object | None = None,
                    tls: ssl.SSLContext | None = None) -> float:
        """The median time until the whole answer is read. Each call has a new connection."""
        seconds, limit, content = [], self.options.limit, json.dumps(body).encode() if body else None
        for _ in range(CALL_COUNT):
            link = (http.client.HTTPSConnection("127.0.0.1", port, timeout=limit, context=tls) if tls
                    else http.client.HTTPConnection("127.0.0.1", port, timeout=limit))
            start = time.monotonic()
            try:
                link.request("POST" if body else "GET", target, content, {"Content-Type": "application/json"})
                answer = link.getresponse()
                text = answer.read()
            except TimeoutError:
                return math.inf
            finally:
                link.close()
            seconds.append(time.monotonic() - start)
            if answer.status != http.HTTPStatus.OK:
                sys.exit(f"{target} answered {answer.status}: {text[:500]!r}")
        return 1000 * statistics.median(seconds)


def measure(options: argparse.Namespace, node_count: int) -> list[Row]:
    rows = []
    with contextlib.ExitStack() as stack:
        for what, unit, value in Run(options, node_count, stack).rows():
            print(f"{node_count} nodes: {what}: {value:.2f} {unit}", file=sys.stderr)
            rows.append((what, unit, value))
    return rows


def print_table(columns: dict[int, list[Row]]) -> None:
    def line(what: str, unit: str, cells: list[str]) -> None:
        print(f"{what:<41}{unit:<11}" + "".join(f"{cell:>13}" for cell in cells))

    line("what", "unit", [f"{count:,} nodes" for count in columns] + ["ratio"] * (len(columns) - 1))
    for (what, unit, small), *others in zip(*columns.values(), strict=True):
        larger = [value for _, _, value in others]
        ratios = [f"{value / small:.1f}" if small and math.isfinite(value + small) else "-" for value in larger]
        line(what, unit, [f"{value:.2f}" for value in (small, *larger)] + ratios)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=lambda text: pathlib.Path(text).resolve(), help="has berth and fake-apiserver")
    parser.add_argument("parts", nargs="*", default=PARTS, metavar="PART", help=f"{', '.join(PARTS)}; default: all")
    parser.add_argument("--nodes", type=int, default=200, help="the usual size, at least 20; default: 200")
    parser.add_argument("--only-small", action="store_true", help="skip the cluster of ten times that size")
    parser.add_argument("--settle", type=float, default=30, help="seconds from ready to measuring; default: 30")
    parser.add_argument("--idle", type=float, default=30, help="seconds of measuring without arrivals; default: 30")
    parser.add_argument("--limit", type=float, default=300, help="seconds for a command, call or probe; default: 300")
    options = parser.parse_intermixed_args()
    if unknown := set(options.parts) - set(PARTS):
        parser.error(f"no such part: {', '.join(sorted(unknown))}")
    if options.nodes < 20 or options.settle < 0 or min(options.idle, options.limit) <= 0:
        parser.error("--nodes must be at least 20, --settle at least 0, and --idle and --limit above 0")
    if not all((options.folder / name).is_file() for name in ("berth", "fake-apiserver")):
        parser.error(f"{options.folder} lacks berth or fake-apiserver")
    os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))
    counts = [options.nodes] if options.only_small else [options.nodes, 10 * options.nodes]
    print_table({count: measure(options, count) for count in counts})


if __name__ == "__main__":
    main()
