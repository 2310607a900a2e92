"""Simulated nodes with a stand-in for HAMi's device plugin, for pods with one container."""

import json

from neighbour_story import GPU, Object
from real_plane import RealPlane
from simulated_kubelets import MERGE, NODES, RUNNING, Kubelets, node, requests

MEMORY, CORES = "nvidia.com/gpumem", "nvidia.com/gpucores"
LOCK, PHASE = "hami.io/mutex.lock", "hami.io/bind-phase"
CARDS, SLOTS, CARD_MIB = 4, 10, 15360


def annotations(one: Object) -> dict[str, str]:
    return one["metadata"].get("annotations", {})


def card(host: str, index: int | str) -> str:
    return f"GPU-{host}-{index}"


def registered_node(name: str, labels: dict[str, str]) -> Object:
    one = node(name, gpus=CARDS * SLOTS, labels=labels)
    cards = [{"id": card(name, index), "index": index, "count": SLOTS, "devmem": CARD_MIB, "devcore": 100,
              "type": "NVIDIA-Tesla T4", "mode": "hami-core", "health": True} for index in range(CARDS)]
    one["metadata"]["annotations"] = {"hami.io/node-nvidia-register": json.dumps(cards, separators=(",", ":"))}
    return one


class HAMiKubelets(Kubelets):
    """Admits a GPU pod only if HAMi bound it, and then releases the node's lock, as the plugin's `Allocate` does.

    The real plugin may instead give a foreign pod the cards of the lock's holder. That counts as a refusal here.
    """

    IGNORED = (MEMORY, CORES)

    def __init__(self, plane: RealPlane) -> None:
        # Each admitted pod as it was at its admission, by name.
        self.started: dict[str, Object] = {}
        super().__init__(plane)

    def admit(self, pod: Object) -> Object:
        name, host = pod["metadata"]["name"], pod["spec"]["nodeName"]
        is_assigned = PHASE in annotations(pod) and annotations(pod).get("hami.io/vgpu-node") == host
        if GPU in requests(pod) and not is_assigned:
            message = f"no binding pod found on node {host}"
            self.refused.append(f"{name}: {message}")
            return {"phase": "Failed", "reason": "UnexpectedAdmissionError", "message": message}
        status = super().admit(pod)
        if status is RUNNING:
            self.started[name] = pod
        return status

    def perform(self, pod: Object, status: Object | None) -> None:
        if status is RUNNING and PHASE in annotations(pod):
            namespace, name = pod["metadata"]["namespace"], pod["metadata"]["name"]
            done = {PHASE: "success", "hami.io/vgpu-devices-to-allocate": ";"}
            self.annotate(f"/api/v1/namespaces/{namespace}/pods/{name}", done)
            host = f"{NODES}/{pod['spec']['nodeName']}"
            if annotations(self.plane.call("GET", host)).get(LOCK, "").endswith(f",{namespace},{name}"):
                self.annotate(host, {LOCK: None})
        super().perform(pod, status)

    def annotate(self, path: str, values: Object) -> None:
        self.plane.call("PATCH", path, {"metadata": {"annotations": values}}, MERGE)
