"""Creates pods at a steady rate, and measures for each the time from its creation to its binding."""
import contextlib
import dataclasses
import http.client
import threading
import time
from collections.abc import Sequence

from harness import workloads
from harness.client import Client
from harness.objects import Object, collection_path, path


class Bindings:
    """When a watch showed the node of each of these pods. They are in one namespace, and do not exist yet."""

    def __init__(self, client: Client, pods: Sequence[Object]) -> None:
        self.times: dict[str, float] = {}
        names, target = {pod["metadata"]["name"] for pod in pods}, collection_path(pods[0])
        version = client.call("GET", f"{target}?limit=1")["metadata"]["resourceVersion"]

        def follow() -> None:
            # If a pod stays pending, the watch ends with the server.
            with contextlib.suppress(OSError, http.client.HTTPException):
                for pod in client.watch(target, version):
                    if pod["metadata"]["name"] in names and pod["spec"].get("nodeName"):
                        self.times.setdefault(pod["metadata"]["name"], time.monotonic())
                    if len(self.times) == len(names):
                        return

        self._thread = threading.Thread(target=follow, daemon=True)
        self._thread.start()

    def wait(self, seconds: float) -> None:
        """Returns early once all pods are bound."""
        self._thread.join(seconds)


@dataclasses.dataclass
class Latencies:
    seconds: list[float]
    """Of the pods that were bound, sorted."""
    pending: int
    """Pods that had no node 15 s after the last creation."""

    def millis(self, percentile: float) -> float:
        return 1000 * self.seconds[min(len(self.seconds) - 1, int(len(self.seconds) * percentile / 100))]


def measure(client: Client, pods: Sequence[Object], per_second: float, leaving: Sequence[Object] = ()) -> Latencies:
    """Each pod is created right after its Job. Between two creations, one of the `leaving` pods is deleted."""
    bindings = Bindings(client, pods)
    created: dict[str, float] = {}
    start = time.monotonic()
    for number, pod in enumerate(pods):
        time.sleep(max(0, start + number / per_second - time.monotonic()))
        client.create(workloads.job([pod]))
        created[pod["metadata"]["name"]] = time.monotonic()
        client.create(pod)
        if number < len(leaving):
            time.sleep(max(0, start + (number + 0.5) / per_second - time.monotonic()))
            client.call("DELETE", f"{path(leaving[number])}?gracePeriodSeconds=0")
    bindings.wait(15)
    seconds = sorted(bindings.times[name] - when for name, when in created.items() if name in bindings.times)
    if len(seconds) < 0.95 * len(pods):
        raise SystemExit(f"only {len(seconds)} of {len(pods)} pods were bound")
    return Latencies(seconds, pending=len(pods) - len(seconds))
