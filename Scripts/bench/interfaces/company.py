"""A company's cluster of any size, with the features that occur together in one. Equal sizes give equal clusters.

Four nodes in five are its own: H100, A100 and L4 in racks, and nodes without GPUs. The others are from a pool that is
near its limit. 30 teams with guarantees run services, Jobs and gangs on nine GPUs in ten, and more of them wait.
"""
import collections
import json
import random
import time
from collections.abc import Sequence

from harness import production, workloads
from harness.objects import GPU, OWN_BINDING, RACK, ZONE, Object, join_gang, pod, running_status
from interfaces import machines
from interfaces.machines import A10G, A100, FOR_SALE, H100, L40S, MACHINES, MODEL, TYPE, ZONES

OWN_SHARES = {"p5.48xlarge": 0.4, "p4d.24xlarge": 0.18, "g6.12xlarge": 0.07, "m6i.8xlarge": 0.15}
RACK_SIZE, USED_SHARE, GUARANTEED_SHARE, BACKLOG_PER_NODE = 16, 0.9, 0.8, 0.3
TEAM_WEIGHTS = {f"team-{index}": 1 / (index + 3) for index in range(30)}
PRIORITIES = {"low": 0, "normal": 100, "high": 1000, "service": 5000}
DAEMON_SETS = ("network", "storage", "logs", "node-exporter", "device-plugin")
HOUR, WEEK = 3600, 7 * 86400
# The backlog fills the main pool. It does not tolerate this pool's taint, so a benchmark's pods can still buy here.
SPARE_POOL = "spare"


def ago(seconds: float) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - seconds))


class Company:
    def __init__(self, node_count: int) -> None:
        self.items: list[Object] = []
        self._chance = random.Random(1)
        self._add([{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}}
                   for name in (*TEAM_WEIGHTS, "berth-system", "kube-system")], WEEK)
        self._add([{"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": name},
                    "value": value} for name, value in PRIORITIES.items()], WEEK)
        self._add_own_nodes(node_count)
        gpus_per_weight = sum(MACHINES[one["metadata"]["labels"][TYPE]].gpus
                              for one in self.of_kind("Node")) / sum(TEAM_WEIGHTS.values())
        bought_count = node_count - len(self.of_kind("Node"))
        self.settings = {
            "apiVersion": "berth.dev/v1alpha1", "kind": "BerthConfiguration",
            "queue": {"guarantees": {team: max(1, int(GUARANTEED_SHARE * gpus_per_weight * weight))
                                     for team, weight in TEAM_WEIGHTS.items()}},
            "pools": [machines.pool("main", list(FOR_SALE), bought_count + node_count // 100),
                      machines.pool(SPARE_POOL, ["g5.4xlarge"], 20, taint=SPARE_POOL)]}
        self._install()
        self._add_bought_nodes(bought_count)
        self.node_names = [one["metadata"]["name"] for one in self.of_kind("Node")]
        owners, daemons = workloads.daemon_sets(self.node_names, DAEMON_SETS)
        for spec in [one["spec"]["template"]["spec"] for one in owners] + [one["spec"] for one in daemons]:
            spec |= {"tolerations": [{"operator": "Exists"}], "priority": 2_000_001_000}
        self._add([*owners, *daemons], WEEK)
        groups = collections.defaultdict(list)
        for one in self.of_kind("Node"):
            groups[one["metadata"]["labels"][TYPE]].append(one["metadata"]["name"])
        for instance_type, names in groups.items():
            self._fill(names, MACHINES[instance_type])
        for _ in range(round(BACKLOG_PER_NODE * node_count)):
            self._add_waiting()

    def of_kind(self, kind: str) -> list[Object]:
        return [item for item in self.items if item["kind"] == kind]

    def _add(self, items: Sequence[Object], age_seconds: float) -> None:
        since = ago(age_seconds)
        for item in items:
            item["metadata"] = {"uid": f"uid-{len(self.items)}", "creationTimestamp": since} | item["metadata"]
            if item["kind"] == "Pod":
                is_bound = "nodeName" in item["spec"]
                item["status"] = running_status() | {"startTime": since} if is_bound else {"phase": "Pending"}
            self.items.append(item)

    def _install(self) -> None:
        """Commands find the settings through these objects."""
        metadata = {"name": "berth", "namespace": "berth-system"}
        spec = {"replicas": 0, "template": {"spec": pod("berth", 0)["spec"]}}
        self._add([{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": spec},
                   {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata,
                    "data": {"berth.yaml": json.dumps(self.settings)}}], WEEK)

    def _add_own_nodes(self, node_count: int) -> None:
        for instance_type, share in OWN_SHARES.items():
            family = instance_type.partition(".")[0]
            for index in range(round(share * node_count)):
                rack = index // RACK_SIZE
                labels = {TYPE: instance_type, ZONE: ZONES[rack % len(ZONES)], RACK: f"{family}-r{rack}"}
                self._add([machines.node(f"{family}-{index}", labels)], WEEK)

    def _add_bought_nodes(self, count: int) -> None:
        self._add([{"apiVersion": "karpenter.k8s.aws/v1", "kind": "EC2NodeClass",
                    "metadata": {"name": machines.NODE_CLASS["name"]}}], WEEK)
        for index in range(count):
            labels = {TYPE: self._chance.choice(list(FOR_SALE)), ZONE: self._chance.choice(ZONES),
                      "karpenter.sh/capacity-type": "spot" if index % 3 else "on-demand"}
            self._add(machines.purchase(f"bought-{index}", "main", labels, time.time() - WEEK), WEEK)

    def _fill(self, names: list[str], machine: machines.Machine) -> None:
        chance = self._chance
        if not machine.gpus:
            for _ in range(2 * len(names)):
                self._add_service(0, "", chance.choices(names, k=6))
            return
        # Gangs take half of the large nodes.
        taken = 0
        while machine.model in (H100, A100) and taken < len(names) // 2:
            members = names[taken:taken + min(chance.choice([2, 2, 4, 4, 8, 16]), len(names) // 2)]
            self._add_job(machine.gpus, machine.model, members)
            taken += len(members)
        free = dict.fromkeys(names[taken:], machine.gpus)
        while sum(free.values()) > (1 - USED_SHARE) * machine.gpus * len(names):
            gpus = min(chance.choice([1, 1, 1, 2, 2, 4, 8]), max(free.values()))
            fitting = [name for name, count in free.items() if count >= gpus]
            is_service = gpus <= 2 and chance.random() < 0.12
            hosts = chance.sample(fitting, min(len(fitting), chance.randint(2, 8) if is_service else 1))
            (self._add_service if is_service else self._add_job)(gpus, machine.model, hosts)
            free |= {name: free[name] - gpus for name in hosts}

    def _add_waiting(self) -> None:
        chance, kind = self._chance, self._chance.random()
        if kind < 0.25:
            self._add_job(8, chance.choice([H100, H100, A100]), [""] * chance.choice([2, 2, 4, 4, 8, 16]))
        elif kind < 0.3:
            self._add_service(1, chance.choice([H100, A10G, L40S]), [""] * chance.randint(2, 4))
        else:
            self._add_job(chance.choice([1, 2, 4, 8]), chance.choice([H100, H100, A100, A10G, L40S, ""]), [""])

    def _pods(self, gpus: int, model: str, hosts: Sequence[str], priority: str) -> list[Object]:
        """The pods of one workload. An empty model allows any, and an empty host means that the pod waits."""
        chance = self._chance
        team = chance.choices(list(TEAM_WEIGHTS), list(TEAM_WEIGHTS.values()))[0]
        spec: Object = OWN_BINDING | {"tolerations": [{"key": GPU, "operator": "Exists"}]} if gpus else {}
        spec |= {"priorityClassName": priority, "priority": PRIORITIES[priority]}
        spec |= {"nodeSelector": {MODEL: model}} if model else {}
        cores, gibibytes = gpus * chance.choice([2, 4, 6, 8]) or 1, gpus * chance.choice([8, 16, 24]) or 4
        pods = [pod(f"work-{len(self.items)}-{index}", gpus, cores, **spec) for index in range(len(hosts))]
        for one, host in zip(pods, hosts, strict=True):
            one["metadata"] |= {"namespace": team, "annotations": {}}
            one["spec"] |= {"terminationGracePeriodSeconds": 30} | ({"nodeName": host} if host else {})
            one["spec"]["containers"][0]["resources"]["requests"]["memory"] = f"{gibibytes}Gi"
        return pods

    def _add_job(self, gpus: int, model: str, hosts: Sequence[str]) -> None:
        chance = self._chance
        pods = self._pods(gpus, model, hosts, priority=chance.choices(["low", "normal", "high"], [11, 8, 1])[0])
        notes = {"berth.dev/checkpoint-every": "30m"} if chance.random() < 0.6 else {}
        notes |= {"berth.dev/run-time": f"{chance.randint(9, 24)}h"} if chance.random() < 0.4 else {}
        for one in pods:
            one["metadata"]["annotations"] |= notes
            if len(pods) > 1:
                join_gang(one, f"gang-{len(self.items)}", len(pods))
                one["metadata"]["annotations"]["berth.dev/topology-preferred"] = "rack"
        job = workloads.job(pods) | {"status": {"active": len(pods)}}
        job["spec"]["backoffLimit"] = 100 * len(pods)
        self._add([job, *pods], chance.uniform(600, 8 * HOUR))

    def _add_service(self, gpus: int, model: str, hosts: Sequence[str]) -> None:
        chance, pods = self._chance, self._pods(gpus, model, hosts, priority="service")
        owners, strictness = workloads.deployment(pods), chance.choice(["DoNotSchedule", *["ScheduleAnyway"] * 2])
        for one in [*pods, owners[0]["spec"]["template"]]:
            production.spread_over_zones(one)
            one["spec"]["topologySpreadConstraints"][0]["whenUnsatisfiable"] = strictness
            one["spec"]["containers"][0]["readinessProbe"] = {"tcpSocket": {"port": 8000}}
        budgets = [production.budget(pods[0], allowed=int(all(hosts)))] if chance.random() < 0.4 else []
        for budget in budgets:
            budget["spec"]["minAvailable"] = len(pods) - 1
        self._add([*owners, *budgets, *pods], chance.uniform(HOUR, WEEK) if all(hosts) else 60)
