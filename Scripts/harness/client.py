"""Calls to a real or fake API server on loopback."""
import concurrent.futures
import http.client
import json
import threading
from collections.abc import Callable, Iterator, Sequence

from harness.objects import Object, collection_path, path, running_status
from real_plane import TOKEN, Refused

# An object can be created once the kinds before its own exist.
CREATION_ORDER = ("Node", "DaemonSet", "Deployment", "ReplicaSet", "Job", "Pod")


class Client:
    """Each thread has its own connection. An answer other than success raises `Refused`."""

    def __init__(self, connect: Callable[[], http.client.HTTPConnection]) -> None:
        self._connect, self._local = connect, threading.local()
        self._uids: dict[str, str] = {}

    @staticmethod
    def _send(link: http.client.HTTPConnection, method: str, target: str,
              body: Object | None = None) -> http.client.HTTPResponse:
        headers = {"Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json"}
        # Only the real server has TLS, and the fake one refuses tokens that it does not know.
        if isinstance(link, http.client.HTTPSConnection):
            headers["Authorization"] = f"Bearer {TOKEN}"
        link.request(method, target, json.dumps(body).encode() if body else None, headers)
        answer = link.getresponse()
        if answer.status >= 300:
            raise Refused(method, target, answer.status, answer.read().decode()[:500])
        return answer

    def call(self, method: str, target: str, body: Object | None = None) -> Object:
        if not hasattr(self._local, "link"):
            self._local.link = self._connect()
        try:
            answer = self._send(self._local.link, method, target, body)
        except (OSError, http.client.HTTPException):
            # Servers close idle connections.
            self._local.link = self._connect()
            answer = self._send(self._local.link, method, target, body)
        return dict(json.load(answer))

    def watch(self, target: str, version: str) -> Iterator[Object]:
        """The objects that change after `version`. Continues if the server ends a watch that lags behind."""
        while True:
            for line in self._send(self._connect(), "GET", f"{target}?watch=true&resourceVersion={version}"):
                changed = json.loads(line)["object"]
                if changed.get("kind") == "Status":
                    raise RuntimeError(f"the watch of {target} failed: {changed.get('message')}")
                version = changed["metadata"]["resourceVersion"]
                yield changed

    def set_status(self, item: Object, status: Object) -> None:
        self.call("PATCH", f"{path(item)}/status", {"status": status})

    def create(self, item: Object) -> None:
        """The owner must have been created by this client. A pod that has a node is reported as running."""
        for reference in item["metadata"].get("ownerReferences", []):
            reference["uid"] = self._uids[reference["name"]]
        item["metadata"].pop("uid", None)
        self._uids[item["metadata"]["name"]] = self.call("POST", collection_path(item), item)["metadata"]["uid"]
        if "nodeName" in item.get("spec", {}):
            self.set_status(item, running_status())

    def create_all(self, items: Sequence[Object]) -> None:
        """Creates four objects at a time, after their namespaces."""
        for namespace in {item["metadata"].get("namespace", "default") for item in items} - {"default"}:
            self._ensure("/api/v1/namespaces", namespace)
            self._ensure(f"/api/v1/namespaces/{namespace}/serviceaccounts", "default")
        with concurrent.futures.ThreadPoolExecutor(4) as threads:
            for kind in sorted({item["kind"] for item in items}, key=CREATION_ORDER.index):
                list(threads.map(self.create, [item for item in items if item["kind"] == kind]))

    def _ensure(self, collection: str, name: str) -> None:
        try:
            self.call("POST", collection, {"metadata": {"name": name}})
        except Refused as refusal:
            if refusal.code != http.HTTPStatus.CONFLICT:
                raise
