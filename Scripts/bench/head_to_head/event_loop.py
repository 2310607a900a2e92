"""Runs timers and watch handlers in one thread, so they need no locks. Only API calls run in other threads."""
import concurrent.futures
import contextlib
import http.client
import sched
import sys
import threading
import time
from collections.abc import Callable

from harness.objects import Object
from real_plane import RealPlane, Refused


class EventLoop:
    def __init__(self, plane: RealPlane) -> None:
        self.plane, self.timers = plane, sched.scheduler()
        self.workers = concurrent.futures.ThreadPoolExecutor(4)

    def later(self, seconds: float, action: Callable[..., object], *arguments: object) -> None:
        self.timers.enter(seconds, 0, action, arguments)

    def send(self, *requests: tuple[object, ...], ignoring: tuple[int, ...] = ()) -> None:
        """Calls the API server with each request in order, without waiting. Other refusals end the run."""
        def call() -> None:
            for request in requests:
                try:
                    self.plane.call(*request)
                except Refused as refusal:
                    if refusal.code not in ignoring:
                        raise

        self.workers.submit(call).add_done_callback(lambda done: self.later(0, done.result))

    def watch(self, path: str, handle: Callable[[Object, bool], None]) -> None:
        """Passes each later change of an object to `handle`, and whether the object is gone."""
        def follow(version: str) -> None:
            with contextlib.suppress(OSError, http.client.HTTPException, KeyError, ValueError):
                while True:
                    for kind, one in self.plane.watch(path, version):
                        # An error event has no version, and ends the watch.
                        version = one["metadata"]["resourceVersion"]
                        self.later(0, handle, one, kind == "DELETED")
            self.later(0, sys.exit, f"the watch of {path} failed; see control-plane.log")

        version = self.plane.call("GET", path)["metadata"]["resourceVersion"]
        threading.Thread(target=follow, args=(version,), daemon=True).start()

    def run(self, seconds: float, until: Callable[[], bool] = lambda: False) -> None:
        end = time.monotonic() + seconds
        while time.monotonic() < end and not until():
            time.sleep(0.02)
            self.timers.run(blocking=False)
