"""Stand-ins for the kubelets, the owners of pods, and Karpenter. They end with the API server.

They react to watches. The fake server's own kubelets read every pod ten times a second, and would delay its answers.
"""
import contextlib
import http.client
import itertools
import threading
from collections.abc import Callable

from harness.client import Client
from harness.objects import ZONE, Object, collection_path, path, running_status
from interfaces import machines
from real_plane import Refused

CLAIMS = "/apis/karpenter.sh/v1/nodeclaims"
BOOT_SECONDS = 2


def in_background(work: Callable[[], None], delay_seconds: float = 0) -> None:
    def run() -> None:
        with contextlib.suppress(OSError, http.client.HTTPException):
            work()
    timer = threading.Timer(delay_seconds, run)
    timer.daemon = True
    timer.start()


def follow(client: Client, collection: str, handle: Callable[[Object], None]) -> None:
    """Passes each later change to `handle`, in another thread."""
    def watch(version: str) -> None:
        while True:
            with contextlib.suppress(TimeoutError):
                for changed in client.watch(collection, version):
                    version = changed["metadata"]["resourceVersion"]
                    try:
                        handle(changed)
                    except Refused as refusal:
                        # The object may have changed or gone since this event.
                        if refusal.code not in (http.HTTPStatus.NOT_FOUND, http.HTTPStatus.CONFLICT):
                            raise
    first = client.call("GET", f"{collection}?limit=1")["metadata"]["resourceVersion"]
    in_background(lambda: watch(first))


def run_pods(client: Client) -> None:
    """A bound pod runs at once. A terminating one ends at once, and a pending copy replaces it."""
    numbers, ended = itertools.count(), set[str]()

    def handle(pod: Object) -> None:
        metadata = pod["metadata"]
        if "deletionTimestamp" not in metadata:
            if pod["spec"].get("nodeName") and pod["status"]["phase"] == "Pending":
                client.set_status(pod, running_status())
        elif metadata["uid"] not in ended:
            ended.add(metadata["uid"])
            client.call("DELETE", f"{path(pod)}?gracePeriodSeconds=0")
            for owner in metadata.get("ownerReferences", []):
                if owner["kind"] in ("Job", "ReplicaSet"):
                    parent = client.call("GET", path(owner | {"metadata": metadata | {"name": owner["name"]}}))
                    copy = parent["spec"]["template"]
                    copy["metadata"] |= {"name": f"{owner['name']}-r{next(numbers)}", "ownerReferences": [owner]}
                    client.call("POST", collection_path(pod), copy)

    follow(client, "/api/v1/pods", handle)


class Karpenter:
    """Gives each NodeClaim a node, and removes the node with the claim."""

    def __init__(self, client: Client) -> None:
        self._client, self._launched = client, set[str]()
        self.booting = threading.Lock()
        """No node joins while the caller holds this."""
        follow(client, CLAIMS, self._handle)

    def _handle(self, claim: Object) -> None:
        if "deletionTimestamp" in claim["metadata"]:
            self._client.call("PATCH", path(claim), {"metadata": {"finalizers": None}})
            if name := claim.get("status", {}).get("nodeName"):
                self._client.call("DELETE", f"/api/v1/nodes/{name}")
                for pod in self._client.call("GET", f"/api/v1/pods?fieldSelector=spec.nodeName={name}")["items"]:
                    self._client.call("DELETE", path(pod | {"apiVersion": "v1", "kind": "Pod"}))
        elif claim["metadata"]["uid"] not in self._launched:
            self._launched.add(claim["metadata"]["uid"])
            if "providerID" not in claim.get("status", {}):
                self._launch(claim)

    def _launch(self, claim: Object) -> None:
        chosen = {one["key"]: one["values"][0] for one in claim["spec"]["requirements"] if one["operator"] == "In"}
        name, labels = claim["metadata"]["name"], {ZONE: machines.ZONES[0]} | claim["metadata"]["labels"] | chosen
        node = machines.node(name, labels, taint=claim["spec"]["taints"][0]["key"])
        self._client.call("PATCH", path(claim), {"metadata": {"labels": labels, "finalizers": [machines.FINALIZER]}})
        self._client.set_status(claim, {"providerID": node["spec"]["providerID"],
                                        "conditions": [{"type": "Launched", "status": "True"}]})

        def join() -> None:
            with self.booting:
                self._client.create(node)
                self._client.set_status(claim, {"nodeName": name})
        in_background(join, BOOT_SECONDS)
