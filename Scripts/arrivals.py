"""Creates pods at a steady rate, and measures for each the time from its creation to its binding."""
import dataclasses
import time
from collections.abc import Sequence
from typing import Any

from bench_releases import PODS, Bindings, call

Object = dict[str, Any]


@dataclasses.dataclass
class Latencies:
    seconds: list[float]
    """Of the pods that were bound, sorted."""
    pending: int
    """Pods that had no node 15 s after the last creation."""

    def millis(self, percentile: float) -> float:
        return 1000 * self.seconds[min(len(self.seconds) - 1, int(len(self.seconds) * percentile / 100))]


def measure(plane: Any, pods: Sequence[Object], per_second: float, leaving: Sequence[str] = ()) -> Latencies:
    """`plane` has a method `connect`. Between two creations, one of the `leaving` pods is deleted."""
    bindings = Bindings(plane)
    bindings.start()
    connection = plane.connect()
    call(connection, "GET", PODS + "?limit=1")
    created: dict[str, float] = {}
    start = time.monotonic()
    for number, pod in enumerate(pods):
        time.sleep(max(0, start + number / per_second - time.monotonic()))
        created[pod["metadata"]["name"]] = time.monotonic()
        call(connection, "POST", PODS, pod)
        if number < len(leaving):
            time.sleep(max(0, start + (number + 0.5) / per_second - time.monotonic()))
            call(connection, "DELETE", f"{PODS}/{leaving[number]}?gracePeriodSeconds=0")
    end = time.monotonic() + 15
    while created.keys() - bindings.times.keys() and time.monotonic() < end:
        time.sleep(0.05)
    seconds = sorted(bindings.times[name] - when for name, when in created.items() if name in bindings.times)
    if len(seconds) < 0.95 * len(pods):
        raise SystemExit(f"only {len(seconds)} of {len(pods)} pods were bound")
    return Latencies(seconds, pending=len(pods) - len(seconds))
