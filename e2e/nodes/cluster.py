"""The control plane, its nodes, and Berth's release."""

import pathlib
import re
import subprocess
import time
import urllib.request
from collections.abc import Callable, Sequence
from typing import TypeVar

import images
from helm_release import NAMESPACE, Json
from machine import GPUs, Machine
from paths import ROOT
from plane import Plane

Value = TypeVar("Value")
NODES = "/api/v1/nodes"
# For steps whose duration is not under test. The machine may be busy.
PATIENCE_SECONDS = 300


class Failure(Exception):
    """What a play expected did not happen."""


def until(what: str, find: Callable[[], Value], seconds: float = PATIENCE_SECONDS, step_seconds: float = 0.2) -> Value:
    """The first true result of `find`."""
    end = time.monotonic() + seconds
    while not (value := find()):
        if time.monotonic() > end:
            raise Failure(f"did not happen within {seconds:.0f} s: {what}")
        time.sleep(step_seconds)
    return value


class Cluster:
    """Has no `stop`: its processes end with the first process of their namespace."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder, self.plane = folder, Plane(folder)
        self.gpu_machines: dict[str, Machine] = {}
        self.started_count = 0
        self.values: list[str] | None = None
        system = Machine(self.plane, "system", 250, None, [images.BERTH])
        until("node system is ready", lambda: self.is_ready(system))

    def is_ready(self, machine: Machine) -> bool:
        if machine.process.poll() is not None:
            raise Failure(f"node {machine.name} did not start: {(machine.folder / 'node.log').read_text()}")
        if not self.plane.finds(f"{NODES}/{machine.name}"):
            return False
        node = self.plane.call("GET", f"{NODES}/{machine.name}")
        slot_count = machine.gpus.card_count * machine.gpus.slots_per_card if machine.gpus else 0
        # A new node has the taint not-ready until it is ready.
        return int(node["status"]["allocatable"].get("nvidia.com/gpu", 0)) == slot_count and all(
            taint["key"] == "nvidia.com/gpu" for taint in node["spec"].get("taints", []))

    def add_nodes(self, *gpus: GPUs, image_names: Sequence[str] = ()) -> list[str]:
        """Returns their names, which ascend. No name is used twice, so Berth remembers nothing about a new node."""
        names = []
        for offer in gpus:
            self.started_count += 1
            names.append(name := f"gpu-{self.started_count:02}")
            self.gpu_machines[name] = Machine(self.plane, name, self.started_count, offer, list(image_names))
        until("the new nodes are ready", lambda: all(self.is_ready(self.gpu_machines[name]) for name in names))
        return names

    def remove_node(self, name: str) -> None:
        self.gpu_machines.pop(name).switch_off()
        if self.plane.finds(f"{NODES}/{name}"):
            self.plane.call("DELETE", f"{NODES}/{name}")

    def run(self, *command: str | pathlib.Path, codes: Sequence[int] = (0,)) -> str:
        done = subprocess.run(command, capture_output=True, text=True, timeout=2 * PATIENCE_SECONDS)
        if done.returncode not in codes:
            raise Failure(f"{' '.join(map(str, command))} exited with {done.returncode}: {done.stdout}{done.stderr}")
        return done.stdout

    def patch(self, path: str, patch: Json) -> None:
        self.plane.call("PATCH", path, patch, "application/merge-patch+json")

    def explain(self, subject: str) -> str:
        # 3: some pods are pending.
        return self.run(self.folder / "berth", "explain", subject, codes=(0, 3))

    def install_berth(self, *values: str) -> None:
        """Installs or upgrades the chart, unless it already runs with these values."""
        if self.values == list(values):
            return
        self.values = None
        settings = ["image.repository=localhost/berth", f"image.tag={images.TAG}", "replicas=1", *values]
        earlier = {pod["metadata"]["name"] for pod in self.controller_pods()}
        self.run("helm", "upgrade", "--install", "berth", ROOT / "charts/berth", "--namespace", NAMESPACE,
                 "--create-namespace", "--reset-values", "--set", ",".join(settings))
        until("Berth's controller leads", lambda: self.is_rolled_out(earlier))
        self.values = list(values)

    def uninstall_berth(self) -> None:
        self.values = None
        self.run("helm", "uninstall", "berth", "--namespace", NAMESPACE)
        until("the controller has stopped", lambda: not self.controller_pods())

    def restart_berth(self) -> None:
        earlier = {pod["metadata"]["name"] for pod in self.controller_pods()}
        self.run("kubectl", "rollout", "restart", "deployments", "--namespace", NAMESPACE)
        until("Berth's controller leads", lambda: self.is_rolled_out(earlier))

    def controller_pods(self) -> list[Json]:
        path = f"/api/v1/namespaces/{NAMESPACE}/pods?labelSelector=app.kubernetes.io/name=berth"
        return self.plane.call("GET", path)["items"]

    def is_rolled_out(self, earlier_pods: set[str]) -> bool:
        for pod in (pods := self.controller_pods()):
            has_restarted = any(status["restartCount"] for status in pod["status"].get("containerStatuses", []))
            if has_restarted and pod["metadata"]["name"] not in earlier_pods:
                raise Failure(f"Berth's controller exited: {self.controller_log(pod)[-500:].strip()}")
        deployment = self.plane.call("GET", f"/apis/apps/v1/namespaces/{NAMESPACE}/deployments/berth")
        status, count = deployment["status"], deployment["spec"]["replicas"]
        is_current = status.get("observedGeneration") == deployment["metadata"]["generation"] and all(
            status.get(key) == count for key in ("replicas", "updatedReplicas", "readyReplicas"))
        leases = self.plane.call("GET", f"/apis/coordination.k8s.io/v1/namespaces/{NAMESPACE}/leases")["items"]
        is_dry_run = "--dry-run" in deployment["spec"]["template"]["spec"]["containers"][0]["args"]
        return is_current and len(pods) == count and (is_dry_run or any(
            pod["metadata"]["name"] in lease["spec"].get("holderIdentity", "") for lease in leases for pod in pods))

    def controller_log(self, pod: Json) -> str:
        return self.plane.text(f"/api/v1/namespaces/{NAMESPACE}/pods/{pod['metadata']['name']}/log")

    def metric(self, name: str) -> float:
        """The sum of the metric's series. The API server's proxy sends no token, so it would get none about teams."""
        pod = self.controller_pods()[0]["metadata"]["name"]
        command = ["kubectl", "port-forward", "--namespace", NAMESPACE, f"pod/{pod}", ":8080"]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as forward:
            try:
                if not (address := re.search(r"127\.0\.0\.1:\d+", forward.stdout.readline())):
                    raise Failure("kubectl port-forward did not start")
                with urllib.request.urlopen(f"http://{address[0]}/metrics", timeout=10) as answer:
                    lines = answer.read().decode().splitlines()
            finally:
                forward.kill()
        return sum(float(line.split()[-1]) for line in lines if line.startswith((f"{name} ", f"{name}{{")))
