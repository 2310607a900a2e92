"""What a cluster contains and does beside the pods that a benchmark measures."""
import concurrent.futures
import contextlib
import random
import threading
from collections.abc import Iterator, Sequence

from harness import workloads
from harness.client import Client
from harness.objects import Object, heartbeat_status, running_status

# The kubelet's default for a status that has not changed. Schedulers do not watch the more frequent Leases.
HEARTBEAT_SECONDS = 300


class BusyCluster:
    def __init__(self, client: Client, node_names: Sequence[str], pods: Sequence[Object]) -> None:
        """Creates DaemonSets on the existing nodes, and the bound `pods` with owners. No controller runs for them."""
        self._client, self._node_names = client, node_names
        daemon_sets, daemons = workloads.daemon_sets(node_names)
        client.create_all([*daemon_sets, *workloads.own_running(pods), *daemons, *pods])
        self._pods = [*pods, *daemons]

    def take_leaving(self, count: int) -> list[Object]:
        """Pods that the caller may delete: no gang needs them, and they get no further status."""
        leaving = [one for one in self._pods if not workloads.is_in_larger_gang(one)][:count]
        names = {one["metadata"]["name"] for one in leaving}
        self._pods = [one for one in self._pods if one["metadata"]["name"] not in names]
        return leaving

    @contextlib.contextmanager
    def reporting(self) -> Iterator[None]:
        """Meanwhile the nodes send heartbeats at the kubelet's rate, and as many pods get a new status."""
        ended, chance = threading.Event(), random.Random(3)

        def report() -> None:
            while not ended.wait(HEARTBEAT_SECONDS / len(self._node_names)):
                node = chance.choice(self._node_names)
                self._client.call("PATCH", f"/api/v1/nodes/{node}/status", {"status": heartbeat_status()})
                self._client.set_status(chance.choice(self._pods), running_status())

        with concurrent.futures.ThreadPoolExecutor(1) as thread:
            reports = thread.submit(report)
            try:
                yield
            finally:
                ended.set()
            reports.result()
