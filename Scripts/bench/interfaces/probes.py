"""Adds pods and spot notices to a running cluster, and measures on the clock how long the controller takes to react."""
import math
import time

from harness import workloads
from harness.client import Client
from harness.objects import OWN_BINDING, Object, path, pod
from interfaces.company import SPARE_POOL
from interfaces.machines import POOL
from interfaces.stand_ins import CLAIMS, Karpenter, follow

NAMESPACE = "team-0"


class Probes:
    """Results are in seconds. They are infinite if nothing happened within `limit_seconds`."""

    def __init__(self, client: Client, karpenter: Karpenter, limit_seconds: float) -> None:
        self._client, self._karpenter, self._limit_seconds = client, karpenter, limit_seconds
        self._times: dict[str, float] = {}
        self._claims: set[str] = set()
        # The stand-ins write between their events, so their watches would give later times.
        follow(client, f"/api/v1/namespaces/{NAMESPACE}/pods", self._see_pod)
        follow(client, CLAIMS, self._see_claim)

    def binding(self, name: str) -> float:
        """Of a pod without GPUs, for which the backlog leaves capacity."""
        return self._wait(f"{name} is bound", self._create(pod(name, 0, cpu=1)))

    def order_and_reason(self, name: str) -> tuple[float, float]:
        """Of a pod that needs a new machine. Returns when the pod is bound."""
        order, probe = self._next_order(), pod(name, 1, nodeSelector={POOL: SPARE_POOL})
        probe["metadata"]["annotations"] = {"berth.dev/checkpoint-every": "30m"}
        with self._karpenter.booting:
            start = self._create(probe)
            seconds = self._wait(order, start), self._wait(f"{name} has a reason", start)
        self._wait(f"{name} is bound", start)
        return seconds

    def replacement(self, name: str) -> float:
        """From a spot notice for the node of this pod of `order_and_reason` to the next order."""
        spec = self._client.call("GET", f"/api/v1/namespaces/{NAMESPACE}/pods/{name}")["spec"]
        if "nodeName" not in spec:
            return math.inf
        node = self._client.call("GET", f"/api/v1/nodes/{spec['nodeName']}")
        taints = [*node["spec"]["taints"], {"key": "aws-node-termination-handler/spot-itn", "effect": "NoSchedule"}]
        order, start = self._next_order(), time.monotonic()
        self._client.call("PATCH", path(node), {"spec": {"taints": taints}})
        return self._wait(order, start)

    def _create(self, probe: Object) -> float:
        probe["metadata"]["namespace"] = NAMESPACE
        probe["spec"] |= OWN_BINDING | {"priorityClassName": "normal", "terminationGracePeriodSeconds": 30,
                                        "tolerations": [{"key": SPARE_POOL, "operator": "Exists"}]}
        self._client.create(workloads.job([probe]))
        start = time.monotonic()
        self._client.create(probe)
        return start

    def _wait(self, event: str, start: float) -> float:
        while event not in self._times and time.monotonic() < start + self._limit_seconds:
            time.sleep(0.05)
        return self._times.get(event, math.inf) - start

    def _next_order(self) -> str:
        return f"order {len(self._claims)}"

    def _see_claim(self, claim: Object) -> None:
        if claim["metadata"]["labels"][POOL] == SPARE_POOL and claim["metadata"]["uid"] not in self._claims:
            order = self._next_order()
            self._claims.add(claim["metadata"]["uid"])
            self._times[order] = time.monotonic()

    def _see_pod(self, seen: Object) -> None:
        name, conditions = seen["metadata"]["name"], seen["status"].get("conditions", [])
        if seen["spec"].get("nodeName"):
            self._times.setdefault(f"{name} is bound", time.monotonic())
        if any(one["type"] == "berth.dev/Placed" and one["status"] == "False" for one in conditions):
            self._times.setdefault(f"{name} has a reason", time.monotonic())
