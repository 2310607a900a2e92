"""The plays of `control_plane.py` in which work waits for its turn."""

import itertools
import time

from broken_nodes import BrokenNodePlays
from gang_story import PODS

RESERVE_SECONDS = 20
# The nodes hold 24 pods of the stream.
STREAM_PODS = 32


class QueuePlays(BrokenNodePlays):
    def stream_pods(self) -> list[str]:
        """The phases of the stream's pods that have not ended."""
        with self.kubelets.lock:
            pods = [pod for pod in self.kubelets.pods.values() if pod["metadata"]["name"].startswith("stream")]
        return [phase for pod in pods if (phase := pod["status"].get("phase", "Pending")) in ("Pending", "Running")]

    def restart_with(self, settings: str) -> None:
        self.controller.kill()
        (self.folder / "berth.yaml").write_text(settings)
        self.controller.start()

    def stream(self) -> None:
        """A gated gang starts among ordinary pods, which kube-scheduler puts on every GPU that becomes free."""
        settings = (self.folder / "berth.yaml").read_text()
        self.restart_with(f"{settings}\nqueue: {{reserveAfterSeconds: {RESERVE_SECONDS}}}\n")
        numbers = itertools.count()

        def feed() -> bool:
            for _ in range(min(4, STREAM_PODS - len(self.stream_pods()))):
                container = {"name": "main", "image": "none", "resources": {"limits": {"nvidia.com/gpu": "4"}}}
                metadata = {"name": f"stream-{next(numbers)}",
                            "annotations": {"e2e/seconds": str(self.chance.randint(8, 24))}}
                pod = {"metadata": metadata, "spec": {"containers": [container]}}
                self.plane.call("POST", PODS.format("default"), pod)
            return True

        def nominees() -> int:
            return sum("nominatedNodeName" in pod["status"] for pod in self.members(gang))

        self.expect("the stream fills the nodes", lambda: feed() and self.stream_pods().count("Running") >= 22)
        began = time.monotonic()
        gang = self.job("patient", 6)
        self.expect("the gang reserves its nodes", lambda: feed() and nominees() == 6)
        if time.monotonic() - began < RESERVE_SECONDS - 2:
            self.fail("the gang got nodes before it had waited, so the stream proves nothing")
        self.expect("/queue lists it", lambda: feed() and f"default/{gang}" in self.controller.page("/queue"))
        self.expect("its pods say what is reserved",
                    lambda: feed() and any("Reserved: gpu-" in self.placed(pod) for pod in self.members(gang)))
        self.expect("the gang has run while the stream goes on", lambda: feed() and self.are_complete([gang]))
        self.expect_whole([gang])
        self.end([gang])
        self.expect("the stream has ended", lambda: not self.stream_pods())
        self.restart_with(settings)
