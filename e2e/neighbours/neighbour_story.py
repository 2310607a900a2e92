"""A controller in a cluster whose nodes come from a real Karpenter or cluster-autoscaler with its kwok provider."""

import json
import os
import pathlib
import subprocess
import time
from collections.abc import Callable
from typing import Any

from deployed_controller import Controller, step
from gang_story import GATE, Story
from real_plane import RealPlane, Refused
from simulated_kubelets import MERGE, NODES, Kubelets

Object = dict[str, Any]
DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments"
POOL_LABEL, GPU = "berth.dev/pool", "nvidia.com/gpu"
# Longer than the controller waits before it buys for a pending pod.
BOOT_SECONDS = 8


class BootingKubelets(Kubelets):
    """Also plays the kubelets of the nodes that a kwok provider creates."""

    def __init__(self, plane: RealPlane) -> None:
        self.born: dict[str, float] = {}
        super().__init__(plane)

    def run(self) -> None:
        listed = {one["metadata"]["name"]: one for one in self.plane.call("GET", NODES)["items"]}
        for name, one in listed.items():
            # Karpenter's provider has a delay of its own, and creates nodes without conditions.
            seconds = BOOT_SECONDS if one["status"].get("conditions") else 0
            if name not in self.nodes and time.monotonic() >= self.born.setdefault(name, time.monotonic()) + seconds:
                self.boot(name, one)
        with self.lock:
            for name in set(self.nodes) - set(listed):
                del self.nodes[name]
        super().run()
        time.sleep(0.3)

    def boot(self, name: str, one: Object) -> None:
        ready = {"type": "Ready", "status": "True", "reason": "KubeletReady"}
        status = {"capacity": one["status"]["allocatable"], "conditions": [ready]}
        labels = {"kubernetes.io/hostname": name} | one["metadata"]["labels"]
        self.plane.call("PATCH", f"{NODES}/{name}", {"metadata": {"labels": labels}}, MERGE)
        self.plane.call("PATCH", f"{NODES}/{name}/status", {"status": status}, MERGE)
        with self.lock:
            self.nodes[name] = one


class NeighbourStory(Story):
    """Begins without nodes. `configure` starts the controller."""

    # The folder in manifests/components with the permissions for this neighbour.
    COMPONENT: str

    def __init__(self, plane: RealPlane, binaries: pathlib.Path, kubectl: str) -> None:
        self.plane, self.folder, self.kubectl = plane, plane.folder, kubectl
        self.controller = Controller(plane, plane.folder, binaries, kubectl)
        self.is_controlled = False
        self.apply(*(pathlib.Path(f"manifests/components/{name}/rbac.yaml") for name in ("buy-nodes", self.COMPONENT)))
        self.kubelets = BootingKubelets(plane)

    def apply(self, *paths: pathlib.Path) -> None:
        files = [f"--filename={path}" for path in paths]
        subprocess.run([self.kubectl, "--kubeconfig", self.plane.kubeconfig, "apply", "--server-side", *files],
                       check=True, stdout=subprocess.DEVNULL)

    def is_served(self, path: str) -> bool:
        try:
            return bool(self.plane.finds(path))
        except Refused:
            return False

    def start_neighbour(self, program: pathlib.Path, *arguments: str, **environment: str) -> None:
        environment |= {"KUBECONFIG": str(self.plane.kubeconfig), "AWS_EC2_METADATA_DISABLED": "true"}
        with open(self.folder / "neighbour.log", "a") as log:
            self.plane.processes.append(
                subprocess.Popen([program, *arguments], stdout=log, stderr=log, env=os.environ | environment))

    def configure(self, pools: object) -> None:
        """Starts the controller again, which also repeats the discovery of pools."""
        self.stop_controller()
        limit = {"maxUSDPerHour": 1000} if pools else {}
        (self.folder / "berth.yaml").write_text(json.dumps({
            "apiVersion": "berth.dev/v1alpha1", "kind": "BerthConfiguration", "pools": pools,
            "capacity": {"emptyDelaySeconds": 5, "consolidateAfterSeconds": 10} | limit}))
        self.controller.start()
        self.is_controlled = True

    def stop_controller(self) -> None:
        if self.is_controlled:
            self.controller.process.terminate()
            self.controller.process.wait()
        self.is_controlled = False

    # MARK: Workloads

    def deploy(self, name: str, count: int, requests: dict[str, str], *, gated: bool = False) -> None:
        container = {"name": "main", "image": "none", "resources": {"requests": requests, "limits": requests}}
        spec = {"containers": [container], "terminationGracePeriodSeconds": 1,
                "schedulingGates": [{"name": GATE}] if gated else []}
        template = {"metadata": {"labels": {"app": name}}, "spec": spec}
        self.plane.call("POST", DEPLOYMENTS, {"metadata": {"name": name}, "spec": {
            "replicas": count, "selector": {"matchLabels": {"app": name}}, "template": template}})

    def undeploy(self, *names: str) -> None:
        for name in names:
            self.plane.call("DELETE", f"{DEPLOYMENTS}/{name}")

    def hosts(self, name: str) -> list[str]:
        """The nodes of the running pods of a Deployment or a Job, one for each pod."""
        with self.kubelets.lock:
            pods = list(self.kubelets.pods.values())
        return sorted(pod["spec"]["nodeName"] for pod in pods
                      if name in pod["metadata"].get("labels", {}).values()
                      and pod["status"].get("phase") == "Running" and "deletionTimestamp" not in pod["metadata"])

    def gang(self, name: str) -> str:
        """Starts a gang of two whole machines that runs until `end`."""
        return str(self.job(name, 2, seconds=None, cpu=8))

    # MARK: Nodes

    def nodes(self, selector: str = "") -> list[Object]:
        return list(self.plane.call("GET", f"{NODES}?labelSelector={selector}")["items"])

    def bought(self) -> list[str]:
        return sorted(one["metadata"]["name"] for one in self.nodes(POOL_LABEL))

    def check(self, what: str, is_so: bool) -> None:
        if not is_so:
            self.fail(f"not true: {what}")
        step(what)

    def keep(self, what: str, is_so: Callable[[], bool], seconds: int = 20) -> None:
        end = time.monotonic() + seconds
        while time.monotonic() < end and is_so():
            time.sleep(0.3)
        self.check(what, is_so())
