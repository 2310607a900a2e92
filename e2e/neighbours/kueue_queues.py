"""Random queues and jobs for one namespace. Equal seeds give equal objects."""

import random

from real_kueue import Json

GPU = "nvidia.com/gpu"
FLAVORS = ["a", "b", "tainted", "plain"]
PRIORITIES = {"low": -10, "middle": 10, "high": 100}
TAINT = {"key": "costly", "value": "yes", "effect": "NoSchedule"}


def kueue_object(kind: str, name: str, namespace: str = "", **fields: object) -> Json:
    metadata = {"name": name} | ({"namespace": namespace} if namespace else {})
    return {"apiVersion": "kueue.x-k8s.io/v1beta2", "kind": kind, "metadata": metadata, **fields}


def shared_objects() -> list[Json]:
    specs: dict[str, Json] = {name: {"nodeLabels": {"model": name}} for name in FLAVORS}
    specs["tainted"]["nodeTaints"] = [TAINT]
    specs["plain"] = {}
    return ([kueue_object("ResourceFlavor", name, spec=spec) for name, spec in specs.items()]
            + [kueue_object("WorkloadPriorityClass", name, value=value) for name, value in PRIORITIES.items()])


class Queues:
    """Three or four ClusterQueues in a tree of cohorts. All names begin with that of the namespace."""

    def __init__(self, seed: int) -> None:
        self.chance, self.name = random.Random(seed), f"seed-{seed}"
        self.separates_cpu = self.once_in(4)
        self.flavors = self.chance.sample(FLAVORS[:3], self.chance.choice([1, 1, 2, 2, 3]))
        self.teams = [f"team-{index}" for index in range(self.chance.randint(3, 4))]
        root = f"{self.name}-root"
        branches = [f"{self.name}-{side}" for side in ("left", "right")] if self.once_in(2) else []
        self.objects = [self.cohort(name, root) for name in branches]
        if self.once_in(2):
            self.objects.append(self.cohort(root, ""))
        for team in self.teams:
            cohort = "" if self.once_in(12) else self.chance.choice([root, *branches, *branches])
            self.objects += [
                kueue_object("ClusterQueue", f"{self.name}-{team}", spec=self.queue(cohort)),
                kueue_object("LocalQueue", team, self.name, spec={"clusterQueue": f"{self.name}-{team}"})]

    def once_in(self, count: int) -> bool:
        return self.chance.randrange(count) == 0

    def quota(self, resource: str, has_parent: bool) -> Json:
        unit = 1 if resource == GPU else 4
        nominal = self.chance.choice([0, 2, 3, 4, 4, 6, 8]) if resource == GPU else self.chance.randint(4, 16)
        quota: Json = {"name": resource, "nominalQuota": nominal * unit}
        if has_parent and self.once_in(4):
            quota["borrowingLimit"] = self.chance.randint(0, 8) * unit
        if has_parent and self.once_in(4):
            quota["lendingLimit"] = self.chance.randint(0, nominal) * unit
        return quota

    def resource_groups(self, has_parent: bool) -> list[Json]:
        flavors = self.chance.sample(self.flavors, max(1, len(self.flavors) - self.once_in(4)))
        groups = [([GPU], flavors), (["cpu"], ["plain"])] if self.separates_cpu else [(["cpu", GPU], flavors)]
        return [{"coveredResources": resources, "flavors": [
            {"name": name, "resources": [self.quota(resource, has_parent) for resource in resources]} for name in names
        ]} for resources, names in groups]

    def weight(self) -> Json:
        return {"weight": self.chance.choice(["1", "1", "1", "2", "3", "500m", "0"])}

    def cohort(self, name: str, parent: str) -> Json:
        spec: Json = {"fairSharing": self.weight()} | ({"parentName": parent} if parent else {})
        if self.once_in(3):
            spec["resourceGroups"] = self.resource_groups(bool(parent))
        return kueue_object("Cohort", name, spec=spec)

    def queue(self, cohort: str) -> Json:
        pick = self.chance.choice
        preemption: Json = {
            "withinClusterQueue": pick(["Never", "LowerPriority", "LowerPriority", "LowerOrNewerEqualPriority"]),
            "reclaimWithinCohort": pick(["Never", "LowerPriority", "Any", "Any"])}
        if preemption["reclaimWithinCohort"] != "Never" and self.once_in(3):
            preemption["borrowWithinCohort"] = {"policy": "LowerPriority"} | pick([{}, {"maxPriorityThreshold": 0}])
        fungibility = {key: pick(["MayStopSearch", "TryNextFlavor"]) for key in ("whenCanBorrow", "whenCanPreempt")}
        if set(fungibility.values()) == {"TryNextFlavor"}:
            fungibility["preference"] = pick(["BorrowingOverPreemption", "PreemptionOverBorrowing"])
        return {
            "namespaceSelector": {}, "queueingStrategy": "StrictFIFO" if self.once_in(6) else "BestEffortFIFO",
            "resourceGroups": self.resource_groups(bool(cohort)), "preemption": preemption,
            "flavorFungibility": fungibility, "fairSharing": self.weight()} | ({"cohortName": cohort} if cohort else {})

    def job_spec(self) -> Json:
        amounts = {"cpu": self.chance.choice(["500m", "2", "4", "8"])}
        if not self.once_in(8):
            amounts[GPU] = self.chance.choice(["1", "1", "1", "2"])
        container = {"name": "main", "image": "none", "resources": {"limits": amounts}}
        pod: Json = {"restartPolicy": "Never", "containers": [container]}
        if not self.once_in(6):
            pod["tolerations"] = [TAINT]
        if self.once_in(6):
            pod["nodeSelector"] = {"model": self.chance.choice(self.flavors)}
        count = self.chance.choice([1, 1, 2, 2, 3, 4])
        return {"parallelism": count, "completions": count, "template": {"spec": pod}}

    def job(self, name: str, is_early: bool) -> Json:
        """A Job, or a JobSet with two or three pod sets. Early jobs go to two teams, so that these borrow."""
        labels = {"kueue.x-k8s.io/queue-name": self.chance.choice(self.teams[:2] if is_early else self.teams)}
        if not self.once_in(4):
            labels["kueue.x-k8s.io/priority-class"] = self.chance.choice(list(PRIORITIES)[:2 if is_early else 3])
        metadata: Json = {"name": name, "namespace": self.name, "labels": labels}
        if self.once_in(3):
            roles = self.chance.sample(["leader", "workers", "reader"], self.chance.choice([2, 2, 3]))
            jobs = [{"name": role, "replicas": 1, "template": {"spec": self.job_spec()}} for role in roles]
            return {"apiVersion": "jobset.x-k8s.io/v1alpha2", "kind": "JobSet", "metadata": metadata,
                    "spec": {"replicatedJobs": jobs}}
        spec = self.job_spec()
        if spec["parallelism"] > 1 and self.once_in(4):
            metadata["annotations"] = {"kueue.x-k8s.io/job-min-parallelism": "1"}
        return {"apiVersion": "batch/v1", "kind": "Job", "metadata": metadata, "spec": spec}
