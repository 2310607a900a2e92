#!/usr/bin/env python3
"""Checks on a real control plane what becomes of jobs and services when Karpenter drains their nodes: at a reclaim,
in a pause, and after an uninstall.

A stand-in plays Karpenter. The plays take about six minutes, half of them for checkpoint notices. The control plane's
programs and kubectl come from KUBERNETES_BIN, or else from PATH.
"""

import argparse
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "e2e/harness"))
from gang_story import JOBS
from karpenter_plays import CLAIMS, CLASSES, POOLS
from karpenter_stand_in import FINALIZER, KarpenterStandIn
from neighbour_story import GPU, NeighbourStory, Object
from real_plane import PROGRAMS, RealPlane, define, missing_programs, program
from simulated_kubelets import NODES, PODS, is_standing

MARK = "karpenter.sh/do-not-disrupt"
NODE_CLASS = {"group": "karpenter.kwok.sh", "kind": "KWOKNodeClass", "name": "default"}
POOL = {"name": "gpus", "instanceTypes": ["p4d.24xlarge"], "zones": ["us-east-1a"],
        "provider": {"nodeClaims": {"nodeClass": NODE_CLASS, "nodePool": "gpus", "terminationGracePeriod": "Never"}}}
PLAYS = ("reclaim", "pause", "uninstall")


def annotations(one: Object) -> dict[str, str]:
    return dict(one["metadata"].get("annotations", {}))


class DrainingKarpenter(KarpenterStandIn):
    """Also drains a deleted node at once, buys for a pod that kube-scheduler has refused, and removes empty nodes.

    Like Karpenter, it spares the pods and nodes that have `do-not-disrupt`.
    """

    def step(self) -> None:
        super().step()
        pods, claims = self.plane.call("GET", PODS)["items"], self.plane.call("GET", CLAIMS)["items"]
        if any(map(self.is_provisionable, pods)):
            if all("nodeName" in claim.get("status", {}) for claim in claims) and not self.empty_nodes(pods):
                self.buy()
            return
        for name in self.empty_nodes(pods):
            self.plane.call("DELETE", f"{CLAIMS}/{name}")

    @staticmethod
    def is_provisionable(pod: Object) -> bool:
        return not pod["spec"].get("nodeName") and not pod["status"].get("nominatedNodeName") and any(
            condition.get("reason") == "Unschedulable" for condition in pod["status"].get("conditions", []))

    def empty_nodes(self, pods: list[Object]) -> list[str]:
        used = {pod["spec"]["nodeName"] for pod in pods if is_standing(pod)}
        return [one["metadata"]["name"] for one in self.plane.call("GET", NODES)["items"]
                if "karpenter.sh/initialized" in one["metadata"]["labels"] and MARK not in annotations(one)
                and one["metadata"]["name"] not in used and "deletionTimestamp" not in one["metadata"]]

    def buy(self) -> None:
        terms = {"key": "karpenter.sh/capacity-type", "operator": "In", "values": ["on-demand"]}
        self.plane.call("POST", CLAIMS, {
            "apiVersion": "karpenter.sh/v1", "kind": "NodeClaim", "spec": {"requirements": [terms]},
            "metadata": {"generateName": "own-", "labels": {"karpenter.sh/nodepool": "gpus"}}})

    def terminate(self, name: str) -> None:
        path = f"{NODES}/{name}"
        found = self.plane.call("GET", path) if self.plane.finds(path) else {"metadata": {}}
        pods = [pod for pod in self.plane.call("GET", f"{PODS}?fieldSelector=spec.nodeName%3D{name}")["items"]
                if is_standing(pod)]
        if "deletionTimestamp" not in found["metadata"] or FINALIZER not in found["metadata"]["finalizers"] or not pods:
            super().terminate(name)
            return
        for metadata in (pod["metadata"] for pod in pods if annotations(pod).get(MARK) != "true"):
            self.plane.call("POST", f"/api/v1/namespaces/{metadata['namespace']}/pods/{metadata['name']}/eviction", {
                "apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": metadata["name"]}})


class KarpenterDrains(NeighbourStory):
    COMPONENT = "node-claims"

    def start(self) -> None:
        define(self.plane, "karpenter.sh", "v1", "NodeClaim", "Cluster")
        define(self.plane, "karpenter.sh", "v1", "NodePool", "Cluster")
        define(self.plane, "karpenter.kwok.sh", "v1alpha1", "KWOKNodeClass", "Cluster", "kwoknodeclasses")
        self.plane.call("POST", CLASSES, {
            "apiVersion": "karpenter.kwok.sh/v1alpha1", "kind": "KWOKNodeClass", "metadata": {"name": "default"}})
        self.plane.call("POST", POOLS, {
            "apiVersion": "karpenter.sh/v1", "kind": "NodePool", "metadata": {"name": "gpus"},
            "spec": {"template": {"spec": {"nodeClassRef": NODE_CLASS, "requirements": []}}}})
        self.karpenter = DrainingKarpenter(self.plane)
        self.karpenter.spot_capacity = 100
        self.configure([POOL])

    def berth(self, *words: str) -> None:
        subprocess.run([self.controller.binaries / "berth", *words, "--kubeconfig", self.plane.kubeconfig], check=True)

    def saving_job(self, name: str, size: int) -> str:
        self.job(name, size, seconds=None, cpu=8)
        self.plane.call("PATCH", f"{JOBS.format('default')}/{name}", {
            "metadata": {"annotations": {"berth.dev/checkpoint-every": "30m"}}}, "application/merge-patch+json")
        return name

    def claims(self) -> list[Object]:
        return list(self.plane.call("GET", CLAIMS)["items"])

    def reclaim_node_of(self, job: str) -> float:
        """Returns for how many seconds the job's pod has stayed on the node."""
        name, start = self.hosts(job)[0], time.monotonic()
        self.plane.call("DELETE", f"{CLAIMS}/{name}")
        self.expect(f"{job} has left its reclaimed node", lambda: name not in self.hosts(job))
        return time.monotonic() - start

    # MARK: Plays

    def reclaim(self) -> None:
        job = self.saving_job("train", 2)
        self.expect("the gang runs", lambda: self.is_running(job))
        seconds = self.reclaim_node_of(job)
        self.check(f"it has had {seconds:.0f} s for its checkpoint", 85 < seconds < 110)
        self.expect("it runs again", lambda: self.is_running(job))
        self.end([job])
        self.expect("its machines go", lambda: not self.claims())

    def pause(self) -> None:
        job = self.saving_job("alone", 1)
        self.deploy("chat", 2, {GPU: "4"}, gated=True)
        self.expect("a job and a service run", lambda: self.is_running(job) and len(self.hosts("chat")) == 2)
        self.berth("pause")
        old = set(self.hosts("chat"))
        for name in old:
            self.plane.call("DELETE", f"{CLAIMS}/{name}")
        self.expect("in a pause, the service gets a node from Karpenter",
                    lambda: len(self.hosts("chat")) == 2 and not old & set(self.hosts("chat")))
        seconds = self.reclaim_node_of(job)
        self.check(f"the job has held up Karpenter for its notice only, {seconds:.0f} s", 85 < seconds < 110)
        self.keep("its successor waits", lambda: not self.hosts(job))
        self.berth("resume")
        self.expect("it runs after the pause", lambda: self.is_running(job))
        self.undeploy("chat")
        self.end([job])
        self.expect("all machines go", lambda: not self.claims())

    def uninstall(self) -> None:
        """Must be the last play."""
        running = self.saving_job("running", 1)
        self.expect("a job runs, with its protection", lambda: self.is_running(running) and all(
            MARK in annotations(pod) for pod in self.members(running)))
        starting = self.gang("starting")
        self.expect("a gang's machines are ordered", lambda: len(self.claims()) == 3)
        self.stop_controller()
        self.plane.call("DELETE", "/apis/apps/v1/namespaces/berth-system/deployments/berth")
        self.berth("cleanup")
        self.expect("the gang runs without Berth", lambda: self.is_running(starting))
        self.check("no pod or node is protected", not any(
            MARK in annotations(one) for one in self.nodes() + self.members(running)))
        self.end([running, starting])
        self.expect("Karpenter removes all machines", lambda: not self.claims())


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("bin", type=os.path.abspath, help="the folder with the built berth")
    parser.add_argument("plays", nargs="*", help=f"default: {', '.join(PLAYS)}")
    options = parser.parse_args()
    if unknown := set(options.plays) - set(PLAYS):
        parser.error(f"no play {', '.join(sorted(unknown))}")
    if missing := missing_programs((*PROGRAMS, "kubectl")):
        parser.error(f"not found: {', '.join(missing)}")
    os.chdir(pathlib.Path(__file__).resolve().parents[2])
    os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    with tempfile.TemporaryDirectory(prefix="berth-e2e-") as name:
        plane, story = RealPlane(name), None
        try:
            story = KarpenterDrains(plane, pathlib.Path(options.bin), program("kubectl"))
            story.start()
            for play in options.plays or PLAYS:
                getattr(story, play)()
        except BaseException:
            print((plane.folder / "controller.log").read_text()[-6000:], file=sys.stderr)
            raise
        finally:
            if story:
                story.kubelets.stop()
            plane.stop()
    print("e2e: the plays with Karpenter's drains passed")


main()
