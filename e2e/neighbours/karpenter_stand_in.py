"""A stand-in for Karpenter's life cycle of NodeClaims, in a cloud whose spot machines can sell out.

Karpenter's own provider for tests, kwok, cannot report a shortage. The steps follow the package
pkg/controllers/nodeclaim/lifecycle. The stand-in neither buys for pods nor consolidates.
The nodes of one of Berth's launches join one by one, in a seeded order. Launches do not wait for each other.
"""

import contextlib
import http.client
import random
import threading
import time

from karpenter_plays import CLAIMS
from neighbour_story import BOOT_SECONDS, Object
from real_plane import RealPlane, Refused
from simulated_kubelets import NODES, PODS, is_standing, node

CAPACITY_TYPE = "karpenter.sh/capacity-type"
FINALIZER = "karpenter.sh/termination"
JOIN_GAP_SECONDS: float = 2


class KarpenterStandIn:
    def __init__(self, plane: RealPlane, seed: int = 0) -> None:
        self.plane = plane
        self.spot_capacity = 0
        self.launched: list[str] = []
        """The capacity type of each machine so far."""
        self.drained: set[str] = set()
        """The pods that still ran when their node's claim was deleted."""
        self.machines: dict[str, str] = {}
        """The capacity types of the machines that exist, by their claims."""
        self.boot_ends: dict[str, float] = {}
        self.chance: random.Random = random.Random(seed)
        self.launches: dict[str, list[str]] = {}
        """The claims of each launch."""
        threading.Thread(target=self.run, daemon=True).start()

    def run(self) -> None:
        while True:
            # A step that meets a deleted object, or no server, is tried again.
            with contextlib.suppress(OSError, http.client.HTTPException, Refused):
                self.step()
            time.sleep(0.5)

    def step(self) -> None:
        for claim in self.plane.call("GET", CLAIMS)["items"]:
            self.reconcile(claim["metadata"]["name"], claim)

    def patch(self, path: str, **parts: Object) -> None:
        self.plane.call("PATCH", path, parts, "application/merge-patch+json")

    def report(self, name: str, conditions: list[str], **fields: str) -> None:
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        self.patch(f"{CLAIMS}/{name}/status", status=fields | {"conditions": [
            {"type": kind, "status": "True", "reason": kind, "lastTransitionTime": now} for kind in conditions]})

    def reconcile(self, name: str, claim: Object) -> None:
        if "deletionTimestamp" in claim["metadata"]:
            self.terminate(name)
        elif name not in self.machines:
            self.launch(name, claim)
        elif "nodeName" in claim["status"]:
            return
        elif self.plane.finds(f"{NODES}/{name}"):
            self.register(name, claim)
        elif time.monotonic() > self.boot_ends[name]:
            taint = {"key": "karpenter.sh/unregistered", "effect": "NoExecute"}
            booted = node(name) | {"spec": {"providerID": claim["status"]["providerID"], "taints": [taint]}}
            del booted["status"]["conditions"]
            self.plane.call("POST", NODES, booted)

    def launch(self, name: str, claim: Object) -> None:
        labels = {one["key"]: one["values"][0] for one in claim["spec"]["requirements"] if one["operator"] == "In"}
        self.patch(f"{CLAIMS}/{name}", metadata={"finalizers": [FINALIZER]})
        if labels[CAPACITY_TYPE] == "spot" and list(self.machines.values()).count("spot") >= self.spot_capacity:
            self.plane.call("POST", "/api/v1/namespaces/default/events", {
                "metadata": {"generateName": name}, "involvedObject": {"kind": "NodeClaim", "name": name},
                "type": "Warning", "reason": "InsufficientCapacityError", "message": "spot is sold out"})
            self.plane.call("DELETE", f"{CLAIMS}/{name}")
            return
        self.patch(f"{CLAIMS}/{name}", metadata={"labels": labels})
        self.report(name, ["Launched"], providerID=f"kwok://{name}")
        self.machines[name] = labels[CAPACITY_TYPE]
        self.launched.append(labels[CAPACITY_TYPE])
        self.plan_boot(name, claim["metadata"].get("labels", {}).get("berth.dev/launch", name))

    def plan_boot(self, name: str, launch: str) -> None:
        """Gives the machine the last turn of its launch, and swaps that with the turn of any machine that boots."""
        now: float = time.monotonic()
        ends: dict[str, float] = self.boot_ends
        peers: list[str] = self.launches.setdefault(launch, [])
        ends[name] = max([now + BOOT_SECONDS, *(ends[peer] + JOIN_GAP_SECONDS for peer in peers)])
        peers.append(name)
        other: str = self.chance.choice([peer for peer in peers if ends[peer] > now])
        ends[name], ends[other] = ends[other], ends[name]

    def register(self, name: str, claim: Object) -> None:
        labels = claim["metadata"]["labels"] | {"karpenter.sh/registered": "true", "karpenter.sh/initialized": "true"}
        self.patch(f"{NODES}/{name}", spec={"taints": claim["spec"].get("taints")}, metadata={
            "labels": labels, "annotations": claim["metadata"].get("annotations", {}), "finalizers": [FINALIZER]})
        self.report(name, ["Launched", "Registered", "Initialized", "Ready"], nodeName=name)

    def terminate(self, name: str) -> None:
        """One step in each call: the node is deleted, it is gone, and the claim is gone."""
        path = f"{NODES}/{name}"
        if not self.plane.finds(path):
            self.machines.pop(name, None)
            self.patch(f"{CLAIMS}/{name}", metadata={"finalizers": None})
        elif "deletionTimestamp" in (found := self.plane.call("GET", path))["metadata"]:
            self.patch(path, metadata={"finalizers": None})
        else:
            pods = self.plane.call("GET", f"{PODS}?fieldSelector=spec.nodeName%3D{name}")["items"]
            self.drained.update(pod["metadata"]["name"] for pod in pods if is_standing(pod))
            self.plane.call("DELETE", path)
            taint = {"key": "karpenter.sh/disrupted", "effect": "NoSchedule"}
            self.patch(path, spec={"taints": [*found["spec"].get("taints", []), taint]})
