"""Runs the commands of docs/guides/use-with-kueue.md beside a real Kueue, and then what can go wrong afterwards."""

import json
import os
import pathlib
import re
import subprocess
import sys
import threading
import time
from collections.abc import Callable

import yaml

from helm_release import Release
from kueue_queues import kueue_object
from real_kueue import API, PATIENCE, Json, Kueue, condition, has
from real_plane import define, wait_for
from simulated_kubelets import Kubelets, node

CLAIMS = "/apis/karpenter.sh/v1/nodeclaims"
REQUESTS = "/apis/autoscaling.x-k8s.io/v1/namespaces/default/provisioningrequests"
JOBS = "/apis/batch/v1/namespaces/default/jobs"
MERGE = "application/merge-patch+json"
ZONE = "topology.kubernetes.io/zone"
BOOT_SECONDS = 5


def expect(what: str, is_so: Callable[[], object], seconds: int = PATIENCE) -> None:
    def slowly() -> object:
        time.sleep(0.3)
        return is_so()

    wait_for(what, slowly, seconds)
    print(f"e2e: {what}", flush=True)


def check(what: str, is_so: object, found: object = "") -> None:
    if not is_so:
        sys.exit(f"e2e: not true: {what}\n{found}")
    print(f"e2e: {what}", flush=True)


def blocks(guide: str, language: str) -> list[str]:
    return re.findall(f"```{language}\n(.*?)```", pathlib.Path(f"docs/guides/{guide}.md").read_text(), re.DOTALL)


class Karpenter:
    """Gives each NodeClaim a node. While the cloud has no machines it deletes the claims, as Karpenter does."""

    def __init__(self, kubelets: Kubelets) -> None:
        self.kubelets, self.plane, self.has_machines = kubelets, kubelets.plane, True
        # The node of each claim that got a machine, and the time of the launch.
        self.machines: dict[str, tuple[str, float]] = {}
        define(self.plane, "karpenter.sh", "v1", "NodeClaim", "Cluster")
        define(self.plane, "karpenter.k8s.aws", "v1", "EC2NodeClass", "Cluster", "ec2nodeclasses")
        self.plane.call("POST", "/apis/karpenter.k8s.aws/v1/ec2nodeclasses", {
            "apiVersion": "karpenter.k8s.aws/v1", "kind": "EC2NodeClass", "metadata": {"name": "default"}})
        threading.Thread(target=kubelets.repeat, args=(self.step,), daemon=True).start()

    def step(self) -> None:
        time.sleep(0.5)
        claims = {claim["metadata"]["name"]: claim for claim in self.plane.call("GET", CLAIMS)["items"]}
        for name, claim in claims.items():
            if name not in self.machines:
                self.launch(name)
            elif "nodeName" not in claim["status"] and time.monotonic() > self.machines[name][1] + BOOT_SECONDS:
                self.register(name, claim)
        for name, (host, _) in self.machines.items():
            if name not in claims and host in self.kubelets.nodes:
                self.kubelets.lose(host)

    def launch(self, name: str) -> None:
        if not self.has_machines:
            self.plane.call("DELETE", f"{CLAIMS}/{name}")
            return
        host = f"bought-{len(self.machines) + 1}"
        self.plane.call("PATCH", f"{CLAIMS}/{name}/status", {"status": {"providerID": f"aws:///zone/i-{host}"}}, MERGE)
        self.machines[name] = (host, time.monotonic())

    def register(self, name: str, claim: Json) -> None:
        labels = {one["key"]: one["values"][0] for one in claim["spec"]["requirements"]}
        new = node(self.machines[name][0], labels=labels | claim["metadata"]["labels"])
        new["spec"] = {"providerID": claim["status"]["providerID"], "taints": claim["spec"].get("taints", [])}
        self.kubelets.add([new])
        self.plane.call("PATCH", f"{CLAIMS}/{name}/status", {"status": {"nodeName": self.machines[name][0]}}, MERGE)


class Guide:
    def __init__(self, kueue: Kueue, kubelets: Kubelets, berth: pathlib.Path, definition: str) -> None:
        """`definition` is the file with the CustomResourceDefinition of ProvisioningRequests."""
        self.kueue, self.plane, self.kubelets, self.definition = kueue, kueue.plane, kubelets, definition
        self.cloud, self.release = Karpenter(kubelets), Release(self.plane, berth)
        self.folder = self.plane.folder / "user"
        self.folder.mkdir()
        (self.folder / "examples").symlink_to(pathlib.Path("examples").resolve())
        self.environment = os.environ | {
            "KUBECONFIG": str(self.plane.kubeconfig), "HOME": str(self.folder),
            "CHART": str(pathlib.Path("charts/berth").resolve()),
            "PATH": f"{berth.parent}:{os.environ['PATH']}"}
        kubelets.add([node("system", gpus=0)])
        self.release.install("charts/berth", "dryRun=false")
        self.release.start_controller()

    def run(self, commands: str) -> str:
        """Runs a block of a guide, and then replaces the programs whose pods it replaces."""
        commands = re.sub(r"https://\S+provisioningrequests.yaml", lambda _: self.definition, commands)
        # Berth exits with 3 if pods are pending.
        script = 'berth() { command berth "$@" || [ $? = 3 ]; }\n' + commands
        done = subprocess.run(
            ["bash", "-e", "-c", script], cwd=self.folder, env=self.environment, text=True, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT, timeout=600)
        print(commands + done.stdout, flush=True)
        check("the commands succeed", done.returncode == 0, done.returncode)
        if "rollout restart" in commands:
            self.kueue.start({})
        if "helm upgrade" in commands:
            self.restart_berth()
        return done.stdout

    def restart_berth(self) -> None:
        self.release.stop_controller()
        self.release.start_controller()

    def follow(self) -> None:
        pool, _, buying = blocks("first-bought-node", "sh")[:3]
        # The guide's five minutes until a scale-down are shortened.
        self.run(pool.replace("capacity:\n", "capacity:\n  emptyDelaySeconds: 20\n") + buying)
        *setup, question, start, cleanup = blocks("use-with-kueue", "sh")
        for commands in setup:
            self.run(commands)
        answer = self.run(question)
        check("the plan says what the guide shows", blocks("use-with-kueue", "text")[0] in answer)
        check("it lists the purchase", "To buy" in answer)
        self.run(start)
        pods = self.pods("train")
        check("two spot nodes were bought", len(self.cloud.machines) == 2 and all(
            self.kubelets.nodes[pod["spec"]["nodeName"]]["metadata"]["labels"]["karpenter.sh/capacity-type"] == "spot"
            for pod in pods))
        expect("the request says that the pods have its nodes", lambda: any(
            condition(one, "Provisioned").get("reason") == "PodsPlaced" for one in self.requests("train")))
        self.run(cleanup)
        self.expect_no_nodes()

    # MARK: Objects

    def submit(self, name: str, count: int, priority: str = "", level: str = "") -> None:
        """The guide's Job without its gate, which the chart has to add."""
        job = yaml.safe_load((self.folder / "job.yaml").read_text())
        job["metadata"]["name"] = name
        job["metadata"]["labels"] |= {"kueue.x-k8s.io/priority-class": priority} if priority else {}
        job["spec"] |= {"completions": count, "parallelism": count}
        if level:
            job["spec"]["template"]["metadata"] = {"annotations": {"kueue.x-k8s.io/podset-required-topology": level}}
        del job["spec"]["template"]["spec"]["schedulingGates"]
        self.plane.call("POST", JOBS, job)

    def delete(self, *jobs: str) -> None:
        for name in jobs:
            self.plane.call("DELETE", f"{JOBS}/{name}", {"propagationPolicy": "Background"})

    def pods(self, job: str) -> list[Json]:
        with self.kubelets.lock:
            return [pod for pod in self.kubelets.pods.values() if pod["metadata"]["name"].startswith(f"{job}-")]

    def runs(self, job: str, count: int) -> bool:
        return count == sum(
            pod["status"].get("phase") == "Running" and "berth.dev/pinned-node" in pod["metadata"]["annotations"]
            and "deletionTimestamp" not in pod["metadata"] for pod in self.pods(job))

    def named(self, path: str, job: str) -> list[Json]:
        objects = self.plane.call("GET", path)["items"]
        return [one for one in objects if one["metadata"]["name"].startswith(f"job-{job}-")]

    def requests(self, job: str) -> list[Json]:
        return self.named(REQUESTS, job)

    def workload(self, job: str) -> Json:
        return next(iter(self.named(f"{API}/workloads", job)), {})

    def expect_no_nodes(self) -> None:
        expect("the bought nodes are gone", lambda: list(self.kubelets.nodes) == ["system"])

    def use_queue(self, gpus: int = 16, has_topology: bool = False) -> None:
        """The guide's queue, with preemption."""
        flavor, queue, local = yaml.safe_load_all(pathlib.Path("examples/kueue-queues.yaml").read_text())
        queue["spec"]["preemption"] = {"withinClusterQueue": "LowerPriority"}
        queue["spec"]["resourceGroups"][0]["flavors"][0]["resources"][-1]["nominalQuota"] = gpus
        objects = [flavor, queue, local, kueue_object("WorkloadPriorityClass", "high", value=100)]
        if has_topology:
            levels = [{"nodeLabel": key} for key in (ZONE, "kubernetes.io/hostname")]
            objects.append(kueue_object("Topology", "zones", spec={"levels": levels}))
            flavor["metadata"]["name"] = queue["spec"]["resourceGroups"][0]["flavors"][0]["name"] = "in-zones"
            flavor["spec"]["topologyName"] = "zones"
        (self.folder / "queue.json").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))
        self.run("kubectl apply -f queue.json\n")

    # MARK: After the guide

    def preemption(self) -> None:
        """The preemptor gets its victim's nodes, and the victim gets them back."""
        self.use_queue()
        before = len(self.cloud.machines)
        self.submit("low", 2)
        expect("machines are launched", lambda: len(self.cloud.machines) == before + 2)
        self.restart_berth()
        self.plane.call("DELETE", f"{REQUESTS}/{self.requests('low')[0]['metadata']['name']}")
        expect("after a restart and the loss of its request, the Job runs", lambda: self.runs("low", 2))
        self.submit("urgent", 2, "high")
        expect("a preemptor runs", lambda: self.runs("urgent", 2))
        self.delete("urgent")
        expect("its victim runs again", lambda: self.runs("low", 2))
        check("two nodes were bought for all this", len(self.cloud.machines) == before + 2, self.cloud.machines)
        self.delete("low")
        self.expect_no_nodes()

    def topology(self) -> None:
        """A topology-aware flavor has no node yet."""
        self.use_queue(has_topology=True)
        before = len(self.cloud.machines)
        self.submit("close", 2, level=ZONE)
        expect("the gang runs", lambda: self.runs("close", 2))
        specs = [pod["spec"] for pod in self.pods("close")]
        check("it has the hosts that Kueue chose", all(
            spec["nodeSelector"]["kubernetes.io/hostname"] == spec["nodeName"] for spec in specs))
        check("two nodes were bought", len(self.cloud.machines) == before + 2, self.cloud.machines)
        self.delete("close")
        self.expect_no_nodes()

    def impossible(self) -> None:
        """A gang of three nodes has quota, but the pool allows two."""
        self.use_queue(gpus=24)
        self.submit("small", 1)
        expect("a small Job runs", lambda: self.runs("small", 1))
        self.submit("huge", 3, "high")
        expect("a gang that is too large preempts it", lambda: not self.runs("small", 1))
        expect("the gang is deactivated", lambda: self.workload("huge")["spec"].get("active") is False, 600)
        expect("`berth explain` says why", lambda: "can never get its nodes" in self.run("berth explain job/huge\n"))
        expect("the small Job runs again", lambda: self.runs("small", 1))
        evictions = self.workload("small")["status"]["schedulingStats"]["evictions"]
        check("it was evicted once", sum(one["count"] for one in evictions) == 1, evictions)
        self.delete("small", "huge")
        self.expect_no_nodes()

    def shortage(self) -> None:
        """The cloud has no machines for a while."""
        self.use_queue()
        self.cloud.has_machines = False
        self.submit("unlucky", 2)
        expect("after a failure Kueue asks again", lambda: any(
            not one["metadata"]["name"].endswith("-1") for one in self.requests("unlucky")), 600)
        check("the Job has not started", not has(self.workload("unlucky"), "Admitted"))
        self.cloud.has_machines = True
        expect("with machines it runs", lambda: self.runs("unlucky", 2), 600)
        self.delete("unlucky")
        self.expect_no_nodes()
