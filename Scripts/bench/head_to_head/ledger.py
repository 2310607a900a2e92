"""What happened to the machines and workloads of one run, and the figures that follow from it."""
import dataclasses
import statistics

from head_to_head import SPEED
from head_to_head.workloads import Job, Service


@dataclasses.dataclass(eq=False)
class Pod:
    name: str
    uid: str
    node: str = ""
    bound_at: float = 0
    ended_at: float | None = None
    is_ready: bool = False
    is_terminating: bool = False
    is_evicted: bool = False

    @property
    def is_active(self) -> bool:
        return not self.ended_at and not self.is_terminating


@dataclasses.dataclass
class Machine:
    claim: str
    is_spot: bool
    is_bought_by_berth: bool
    usd_per_hour: float
    launched_at: float
    deleted_at: float | None = None


@dataclasses.dataclass
class Progress:
    """A job advances while all its pods are ready. If one stops, the job returns to its last checkpoint."""

    workload: Job | Service
    created_at: float
    started_at: float | None = None
    is_done: bool = False
    is_restarted: bool = False
    worked_seconds: float = 0
    outage_seconds: float = 0
    pods: list[Pod] = dataclasses.field(default_factory=list)
    working: set[Pod] = dataclasses.field(default_factory=set)

    def ready_pods(self) -> list[Pod]:
        return [pod for pod in self.pods if pod.is_active and pod.is_ready]

    def advance(self, seconds: float, now: float) -> None:
        ready = set(self.ready_pods())
        if isinstance(self.workload, Service):
            if ready:
                self.started_at = self.started_at or now
            elif self.started_at:
                self.outage_seconds += seconds
            return
        if self.working - ready:
            self.is_restarted, self.working = True, set()
            interval = self.workload.checkpoint_seconds
            self.worked_seconds = self.worked_seconds // interval * interval if interval else 0
        if len(ready) >= self.workload.pod_count:
            self.started_at, self.working = self.started_at or now, ready
            self.worked_seconds += seconds
            self.is_done = self.worked_seconds >= self.workload.seconds


class Ledger:
    def __init__(self) -> None:
        self.machines: dict[str, Machine] = {}
        """By the names of their nodes."""
        self.pods: dict[str, Pod] = {}
        """By their UIDs."""
        self.workloads: dict[str, Progress] = {}

    def unfinished(self) -> list[Progress]:
        return [one for one in self.workloads.values() if not one.is_done]

    def is_settled(self) -> bool:
        return not self.unfinished() and all(one.deleted_at for one in self.machines.values())

    def pods_on(self, node: str) -> list[Pod]:
        return [pod for pod in self.pods.values() if pod.node == node]

    def cost_usd(self, node: str, now: float) -> float:
        """A machine costs money from its launch until its claim is deleted and its pods have ended."""
        machine = self.machines[node]
        end = max([machine.deleted_at or now, *(pod.ended_at or now for pod in self.pods_on(node))])
        return machine.usd_per_hour * (end - machine.launched_at) / 3600

    def figures(self, now: float) -> dict[str, float]:
        """Dollars and seconds are scaled back to life."""
        jobs = [one for one in self.workloads.values() if isinstance(one.workload, Job)]
        services = [one for one in self.workloads.values() if isinstance(one.workload, Service)]
        delays = [(job.started_at or now) - job.created_at for job in jobs]
        return {
            "bill, USD": sum(self.cost_usd(node, now) for node in self.machines) * SPEED,
            "start delay, mean, s": statistics.mean(delays) * SPEED,
            "start delay, longest, s": max(delays) * SPEED,
            "no ready replica, s": sum(one.outage_seconds for one in services) * SPEED,
            "replicas evicted": sum(pod.is_evicted for one in services for pod in one.pods),
            "jobs restarted": sum(job.is_restarted for job in jobs),
            "jobs not finished": sum(not job.is_done for job in jobs),
            "services never ready": sum(not one.started_at for one in services),
            "machines": len(self.machines),
            "machines bought by Berth": sum(one.is_bought_by_berth for one in self.machines.values()),
            "machines left at the end": sum(not one.deleted_at for one in self.machines.values())}
