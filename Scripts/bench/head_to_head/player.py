"""Plays a stream on a cluster, as its users and as its cloud."""
import time

from harness.objects import Object
from head_to_head import NAMESPACE, SPEED
from head_to_head.event_loop import EventLoop
from head_to_head.kubelets import Kubelets
from head_to_head.ledger import Ledger, Machine, Progress
from head_to_head.stream import Reclaim, Scale, Step
from head_to_head.workloads import Job, Service
from karpenter_plays import CLAIMS, TYPE
from karpenter_stand_in import CAPACITY_TYPE
from neighbour_story import POOL_LABEL
from real_plane import RealPlane
from simulated_kubelets import MERGE

JOBS = f"/apis/batch/v1/namespaces/{NAMESPACE}/jobs"
DEPLOYMENTS = f"/apis/apps/v1/namespaces/{NAMESPACE}/deployments"
BUDGETS = f"/apis/policy/v1/namespaces/{NAMESPACE}/poddisruptionbudgets"
NOTICE_SECONDS, TICK_SECONDS = 120 / SPEED, 0.25


class Player:
    def __init__(self, plane: RealPlane) -> None:
        self.loop, self.ledger = EventLoop(plane), Ledger()
        self.kubelets = Kubelets(self.loop, self.ledger)
        self.loop.watch(CLAIMS, self.see_claim)

    def play(self, steps: list[tuple[float, Step]]) -> dict[str, float]:
        for at, step in steps:
            self.loop.later(at, self.perform, step)
        self.tick(time.time())
        self.loop.run(max(at for at, _ in steps))
        self.loop.run(240, until=self.ledger.is_settled)
        figures = self.ledger.figures(time.time())
        # Berth's history is complete when the last node is gone.
        self.loop.run(15, until=lambda: not self.kubelets.nodes)
        return figures

    def perform(self, step: Step) -> None:
        match step:
            case Job():
                self.ledger.workloads[step.name] = Progress(step, time.time())
                self.loop.send(("POST", JOBS, step.manifest()))
            case Service():
                self.ledger.workloads[step.name] = Progress(step, time.time())
                budgets = [("POST", BUDGETS, step.budget())] if step.pod_count > 1 else []
                self.loop.send(*budgets, ("POST", DEPLOYMENTS, step.manifest()))
            case Scale(name, replicas):
                self.ledger.workloads[name].is_done = replicas == 0
                self.loop.send(("PATCH", f"{DEPLOYMENTS}/{name}", {"spec": {"replicas": replicas}}, MERGE))
            case Reclaim(name):
                self.reclaim(name)

    def reclaim(self, name: str) -> None:
        """At AWS, Karpenter answers the notice by deleting the NodeClaim."""
        for pod in self.ledger.workloads[name].ready_pods():
            if (machine := self.ledger.machines[pod.node]).is_spot:
                self.loop.send(("DELETE", f"{CLAIMS}/{machine.claim}"), ignoring=(404,))
                self.loop.later(NOTICE_SECONDS, self.kubelets.shut_down, pod.node)
                return

    def tick(self, before: float) -> None:
        now = time.time()
        for progress in self.ledger.unfinished():
            progress.advance(now - before, now)
            if progress.is_done:
                for pod in progress.working:
                    self.kubelets.complete(pod)
        self.loop.later(TICK_SECONDS, self.tick, now)

    def see_claim(self, claim: Object, is_gone: bool) -> None:
        metadata, machines = claim["metadata"], self.ledger.machines
        node = claim.get("status", {}).get("providerID", "").split("/")[-1]
        if node and node not in machines:
            labels = metadata["labels"]
            machines[node] = Machine(
                metadata["name"], is_spot=labels[CAPACITY_TYPE] == "spot", is_bought_by_berth=POOL_LABEL in labels,
                usd_per_hour=self.kubelets.types[labels[TYPE]].usd_per_hour[labels[CAPACITY_TYPE]],
                launched_at=time.time())
        if node and (is_gone or "deletionTimestamp" in metadata):
            machines[node].deleted_at = machines[node].deleted_at or time.time()
