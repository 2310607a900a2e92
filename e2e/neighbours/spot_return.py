#!/usr/bin/env python3
"""Checks on a real control plane that a gang falls back to on demand, and moves once when spot returns.

The controller buys through NodeClaims, which a stand-in for Karpenter serves. The play takes about five minutes,
most of them for the controller's back-off and its checkpoint notice. The control plane's programs and kubectl come from
KUBERNETES_BIN, or else from PATH.
"""

import argparse
import os
import pathlib
import signal
import subprocess
import sys
import tempfile

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "e2e/harness"))
from gang_story import PODS
from karpenter_plays import CLAIMS, CLASSES
from karpenter_stand_in import CAPACITY_TYPE, KarpenterStandIn
from neighbour_story import NeighbourStory
from real_plane import PROGRAMS, RealPlane, define, missing_programs, program, wait_for
from simulated_kubelets import MERGE

NODE_CLASS = {"group": "karpenter.kwok.sh", "kind": "KWOKNodeClass", "name": "default"}
POOL = {"name": "gpus", "instanceTypes": ["p4d.24xlarge"], "zones": ["us-east-1a"],
        "provider": {"nodeClaims": {"nodeClass": NODE_CLASS}}}


class SpotReturn(NeighbourStory):
    COMPONENT = "node-claims"

    def start(self, definitions: pathlib.Path | None) -> None:
        if definitions:
            self.apply(definitions)
            self.expect("NodeClaims are served", lambda: self.is_served(CLAIMS))
        else:
            define(self.plane, "karpenter.sh", "v1", "NodeClaim", "Cluster")
        define(self.plane, "karpenter.kwok.sh", "v1alpha1", "KWOKNodeClass", "Cluster", "kwoknodeclasses")
        self.plane.call("POST", CLASSES, {
            "apiVersion": "karpenter.kwok.sh/v1alpha1", "kind": "KWOKNodeClass", "metadata": {"name": "default"}})
        self.karpenter = KarpenterStandIn(self.plane)
        self.configure([POOL])

    def named(self, capacity_type: str) -> list[str]:
        return sorted(one["metadata"]["name"] for one in self.nodes(f"{CAPACITY_TYPE}%3D{capacity_type}"))

    def runs_on(self, job: str, capacity_type: str) -> bool:
        return self.is_running(job) and self.hosts(job) == self.named(capacity_type)

    def fall_back(self) -> str:
        job = self.gang("train")
        self.expect("spot is sold out, so the gang runs on demand", lambda: self.runs_on(job, "on-demand"))
        # Without a run time, a move would pay only after half an hour.
        annotations = {"berth.dev/run-time": "8h", "berth.dev/checkpoint-every": "30m"}
        for member in self.members(job):
            self.plane.call("PATCH", f"{PODS.format('default')}/{member['metadata']['name']}",
                            {"metadata": {"annotations": annotations}}, MERGE)
        self.keep("it stays there", lambda: self.runs_on(job, "on-demand"))
        return job

    def move(self, job: str) -> None:
        self.karpenter.spot_capacity = 4
        wait_for("spot machines are bought", lambda: "spot" in self.karpenter.launched, 420)
        self.expect("spot has returned, and all members are told to checkpoint", lambda: all(
            "berth.dev/checkpoint-by" in pod["metadata"].get("annotations", {}) for pod in self.members(job)))
        self.check("both new nodes are there", len(self.named("spot")) == 2)
        self.keep("the members have time for it", lambda: self.runs_on(job, "on-demand"), seconds=45)
        self.expect("the gang runs on spot", lambda: self.runs_on(job, "spot"))
        self.expect("the old nodes and their claims are gone", lambda: self.bought() == self.named("spot")
                    and len(self.plane.call("GET", CLAIMS)["items"]) == 2)
        self.check("they were empty by then", not self.karpenter.drained)
        self.keep("the gang stays", lambda: self.runs_on(job, "spot"))
        starts = sum(state == "start" for _, state in list(self.kubelets.since))
        self.check("it has moved once, and no other machine was bought",
                   starts == 4 and self.karpenter.launched == ["on-demand"] * 2 + ["spot"] * 2)
        self.expect_whole([job])

    def read_reports(self) -> None:
        lines = self.controller.page("/metrics").splitlines()
        spent, on_demand, idle, repeated = (
            sum(float(line.split()[-1]) for line in lines if line.startswith(f"berth_spend_{name}usd_total"))
            for name in ("", "if_on_demand_", "idle_", "repeated_"))
        self.check(f"{spent:.2f} USD are spent instead of {on_demand:.2f}: {idle:.2f} idle, {repeated:.2f} repeated",
                   0 < idle < spent < on_demand and 0 < repeated < spent)
        pools = subprocess.check_output(
            [self.controller.binaries / "berth", "pools", "--kubeconfig", self.plane.kubeconfig], text=True)
        self.check("berth pools shows the sold-out answer", "0.5 sold-out answers" in pools)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("bin", type=os.path.abspath, help="the folder with the built berth")
    parser.add_argument("--crds", type=os.path.abspath, help="Karpenter's pkg/apis/crds, to validate the NodeClaims")
    options = parser.parse_args()
    if missing := missing_programs((*PROGRAMS, "kubectl")):
        parser.error(f"not found: {', '.join(missing)}")
    os.chdir(pathlib.Path(__file__).resolve().parents[2])
    os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    with tempfile.TemporaryDirectory(prefix="berth-e2e-") as name:
        plane, story = RealPlane(name), None
        try:
            story = SpotReturn(plane, pathlib.Path(options.bin), program("kubectl"))
            story.start(options.crds and pathlib.Path(options.crds))
            story.move(story.fall_back())
            story.read_reports()
        except BaseException:
            print((plane.folder / "controller.log").read_text()[-12000:], file=sys.stderr)
            raise
        finally:
            if story:
                story.kubelets.stop()
            plane.stop()
    print("e2e: the return to spot passed")


main()
