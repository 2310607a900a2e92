"""Just enough of an API server for one controller that binds pods. It validates nothing, so it starts at once."""
import collections
import contextlib
import http.server
import itertools
import json
import pathlib
import queue
import threading
import urllib.parse
from collections.abc import Iterable
from typing import Any

from harness.objects import Object, now, path, plural

PAGE_SIZE = 5000
GROUPS = {"apps": ["daemonsets", "deployments", "replicasets"], "batch": ["jobs"], "policy": ["poddisruptionbudgets"],
          "resource.k8s.io": ["deviceclasses", "resourceclaims", "resourceclaimtemplates", "resourceslices"]}
DISCOVERY: dict[str, Object] = {
    "/apis": {"groups": [{"name": group, "versions": [{"groupVersion": f"{group}/v1"}]} for group in GROUPS]},
    **{f"/apis/{group}/v1": {"resources": [{"name": name} for name in names]} for group, names in GROUPS.items()}}


class CannedServer(http.server.ThreadingHTTPServer):
    """Serves streaming lists, watches, bindings, evictions and Leases. Other writes succeed and change nothing."""
    request_queue_size = 64

    def __init__(self, items: Iterable[Object], kubeconfig: pathlib.Path) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.objects: dict[str, Object] = {}
        self.bound: queue.SimpleQueue[Object] = queue.SimpleQueue()
        """The pods that the controller has bound."""
        self._events: dict[str, queue.SimpleQueue[bytes]] = collections.defaultdict(queue.SimpleQueue)
        self._versions, self._lock = itertools.count(1), threading.Lock()
        for item in items:
            self.put(item)
        kubeconfig.write_text(json.dumps({
            "current-context": "canned", "users": [{"name": "canned", "user": {}}],
            "contexts": [{"name": "canned", "context": {"cluster": "canned", "user": "canned"}}],
            "clusters": [{"name": "canned", "cluster": {"server": f"http://127.0.0.1:{self.server_port}"}}]}))
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def put(self, item: Object) -> None:
        item["metadata"].setdefault("uid", item["metadata"]["name"])
        item["metadata"].setdefault("creationTimestamp", now())
        change = "MODIFIED" if path(item) in self.objects else "ADDED"
        self.objects[path(item)] = item
        self._publish(change, item)

    def delete(self, item: Object) -> None:
        self._publish("DELETED", self.objects.pop(path(item)))

    def events(self, name: str) -> queue.SimpleQueue[bytes]:
        """The lines that the only watch of this collection has not sent yet."""
        with self._lock:
            return self._events[name]

    def _publish(self, change: str, item: Object) -> None:
        with self._lock:
            item["metadata"]["resourceVersion"] = str(next(self._versions))
            self._events[plural(item)].put(_line(change, item))


def _line(change: str, item: Object) -> bytes:
    return json.dumps({"type": change, "object": item}).encode() + b"\n"


class _Handler(http.server.BaseHTTPRequestHandler):
    server: CannedServer
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    wbufsize = 1 << 16

    def log_message(self, format: str, *args: Any) -> None:
        pass

    def handle(self) -> None:
        with contextlib.suppress(ConnectionError):
            super().handle()

    def do_GET(self) -> None:
        target = urllib.parse.urlsplit(self.path)
        if "watch=" in target.query:
            self._watch(self.server.events(target.path.rpartition("/")[2]))
        elif target.path == "/api/v1/pods":
            self._list_pods(int(dict(urllib.parse.parse_qsl(target.query)).get("continue", 0)))
        elif found := DISCOVERY.get(target.path) or self.server.objects.get(target.path):
            self._answer(200, found)
        else:
            self._answer(404, {"kind": "Status", "status": "Failure", "reason": "NotFound", "code": 404})

    def do_POST(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        target = urllib.parse.urlsplit(self.path).path
        if target.endswith("/binding"):
            pod = self.server.objects[target.removesuffix("/binding")]
            pod["spec"]["nodeName"] = body["target"]["name"]
            pod["metadata"].setdefault("annotations", {}).update(body["metadata"].get("annotations", {}))
            self.server.put(pod)
            self.server.bound.put(pod)
        elif target.endswith("/eviction") and (victim := self.server.objects.get(target.removesuffix("/eviction"))):
            self.server.delete(victim)
        elif "/leases" in target:
            self.server.put(body)
        self._answer(200, body)

    do_PUT = do_PATCH = do_POST

    def _answer(self, code: int, body: Object) -> None:
        text = json.dumps(body).encode()
        self.send_response(code)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def _list_pods(self, first: int) -> None:
        """A new leader asks for these pages. No pod may change meanwhile."""
        pods = [item for item in list(self.server.objects.values()) if item["kind"] == "Pod"]
        end = first + PAGE_SIZE
        metadata = {"resourceVersion": pods[-1]["metadata"]["resourceVersion"]}
        if end < len(pods):
            metadata["continue"] = str(end)
        self._answer(200, {"apiVersion": "v1", "kind": "PodList", "metadata": metadata, "items": pods[first:end]})

    def _watch(self, events: queue.SimpleQueue[bytes]) -> None:
        self.send_response(200)
        self.send_header("Connection", "close")
        self.end_headers()
        end = {"resourceVersion": "1", "annotations": {"k8s.io/initial-events-end": "true"}}
        events.put(_line("BOOKMARK", {"metadata": end}))
        while True:
            self.wfile.write(events.get())
            if events.empty():
                self.wfile.flush()
