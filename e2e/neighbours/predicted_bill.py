#!/usr/bin/env python3
"""Checks on a real control plane that `berth compare` predicts the bill after the switch to within 10 %.

A mix of jobs and services runs twice. First kube-scheduler places it, a stand-in for Karpenter buys on demand, and a
dry run observes. Then Berth places and buys. The bills are the stand-in's, from each launch to the machine's end. The
play takes about seven minutes. The control plane's programs and kubectl come from KUBERNETES_BIN, or else from PATH.
"""

import argparse
import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "e2e/harness"))
from gang_story import GATE
from karpenter_plays import CLAIMS, CLASSES
from karpenter_stand_in import CAPACITY_TYPE, KarpenterStandIn
from neighbour_story import GPU, NeighbourStory, Object
from real_plane import PROGRAMS, RealPlane, define, missing_programs, program
from simulated_kubelets import PODS, is_standing, requests

MACHINE, ZONE = "p4d.24xlarge", "us-east-1a"
# So high that a few minutes cost some dollars.
PRICES = {"on-demand": 360, "spot": 120}
NODE_CLASS = {"group": "karpenter.kwok.sh", "kind": "KWOKNodeClass", "name": "default"}
POOL = {"name": "gpus", "instanceTypes": [MACHINE], "zones": [ZONE],
        "provider": {"nodeClaims": {"nodeClass": NODE_CLASS}},
        "prices": [{"instanceType": MACHINE, "capacityType": kind, "usdPerHour": usd} for kind, usd in PRICES.items()]}
EMPTY_SECONDS = 15
# The start, the kind, the pods, the GPUs of each, and the seconds. A job without retries cannot bear spot.
MIX = [(0, "service", 3, 2, 150), (2, "job", 1, 2, 50), (15, "job", 2, 8, 70), (30, "job without retries", 1, 8, 80),
       (45, "job", 1, 4, 60), (60, "service", 2, 1, 80), (95, "job", 1, 8, 45), (120, "job", 1, 1, 25)]


class BuyingKarpenter(KarpenterStandIn):
    """Also buys on demand for unschedulable pods, removes those nodes when they are empty, and keeps the bill."""

    def __init__(self, plane: RealPlane) -> None:
        self.costs: dict[str, float] = {}
        self.launch_times: dict[str, float] = {}
        self.last_used: dict[str, float] = {}
        self.ordered = 0
        super().__init__(plane)
        self.spot_capacity = 100

    def step(self) -> None:
        super().step()
        pods, now = self.plane.call("GET", PODS)["items"], time.monotonic()
        claims = {one["metadata"]["name"]: one for one in self.plane.call("GET", CLAIMS)["items"]
                  if one["metadata"]["name"].startswith("karpenter-") and "deletionTimestamp" not in one["metadata"]}
        used = {pod["spec"]["nodeName"] for pod in pods if is_standing(pod)}
        booting = [name for name in claims if name not in self.last_used and name not in used]
        self.last_used |= dict.fromkeys(used, now)
        for name in claims:
            if now > self.last_used.get(name, now) + EMPTY_SECONDS:
                self.plane.call("DELETE", f"{CLAIMS}/{name}")
        # A pod that Berth has released has an affinity for its node.
        waiting = [pod for pod in pods if "affinity" not in pod["spec"] and any(
            one.get("reason") == "Unschedulable" for one in pod["status"].get("conditions", []))]
        if sum(requests(pod)[GPU] for pod in waiting) > 8 * len(booting):
            self.order()

    def order(self) -> None:
        self.ordered += 1
        labels = {CAPACITY_TYPE: "on-demand", "node.kubernetes.io/instance-type": MACHINE,
                  "topology.kubernetes.io/zone": ZONE, "karpenter.sh/nodepool": "gpus"}
        self.plane.call("POST", CLAIMS, {
            "apiVersion": "karpenter.sh/v1", "kind": "NodeClaim", "metadata": {"name": f"karpenter-{self.ordered}"},
            "spec": {"requirements": [{"key": key, "operator": "In", "values": [one]} for key, one in labels.items()]}})

    def launch(self, name: str, claim: Object) -> None:
        super().launch(name, claim)
        self.launch_times[name] = time.monotonic()

    def terminate(self, name: str) -> None:
        # The cost comes first, because the play reads the bill as soon as the last machine is gone.
        if name in self.machines:
            self.costs[name] = PRICES[self.machines[name]] * (time.monotonic() - self.launch_times[name]) / 3600
        super().terminate(name)


class PredictedBill(NeighbourStory):
    COMPONENT = "node-claims"

    def start(self) -> None:
        define(self.plane, "karpenter.sh", "v1", "NodeClaim", "Cluster")
        define(self.plane, "karpenter.kwok.sh", "v1alpha1", "KWOKNodeClass", "Cluster", "kwoknodeclasses")
        self.plane.call("POST", CLASSES, {
            "apiVersion": "karpenter.kwok.sh/v1alpha1", "kind": "KWOKNodeClass", "metadata": {"name": "default"}})
        self.karpenter = BuyingKarpenter(self.plane)
        (self.folder / "berth.yaml").write_text(json.dumps(
            {"pools": [POOL], "capacity": {"emptyDelaySeconds": EMPTY_SECONDS, "maxUSDPerHour": 10_000}}))

    def run_mix(self, title: str, *flags: str) -> tuple[float, Object]:
        """The stand-in's bill, and the comparison afterwards."""
        self.stop_controller()
        self.controller.start("--history-dir", str(self.folder / "history"), *flags)
        self.is_controlled, self.karpenter.costs = True, {}
        is_gated, jobs, begin = "--dry-run" not in flags, [], time.monotonic() + 2
        steps = [(row[0], number, True) for number, row in enumerate(MIX)]
        steps += [(row[0] + row[4], number, False) for number, row in enumerate(MIX) if row[1] == "service"]
        for at, number, starts in sorted(steps):
            time.sleep(max(0, begin + at - time.monotonic()))
            name, (_, kind, size, gpus, seconds) = f"{title}-{number}", MIX[number]
            if not starts:
                self.undeploy(name)
            elif kind == "service":
                self.deploy(name, size, {"cpu": "1", GPU: str(gpus)}, gated=is_gated)
            else:
                jobs.append(self.submit(name, size, gpus, seconds, retries=6 if kind == "job" else 0, gated=is_gated))
        self.expect(f"{title}: the jobs are complete", lambda: self.are_complete(jobs))
        self.expect(f"{title}: all machines are gone", lambda: not self.karpenter.machines)
        return sum(self.karpenter.costs.values()), json.loads(self.compare("json"))

    def submit(self, name: str, size: int, gpus: int, seconds: int, *, retries: int, gated: bool) -> str:
        amounts = {"cpu": "1", GPU: str(gpus)}
        spec = {"restartPolicy": "Never", "schedulingGates": [{"name": GATE}] if gated else [],
                "containers": [{"name": "main", "image": "none", "resources": {"limits": amounts}}]}
        self.plane.call("POST", "/apis/batch/v1/namespaces/default/jobs", {"metadata": {"name": name}, "spec": {
            "completionMode": "Indexed", "completions": size, "parallelism": size, "backoffLimit": retries,
            "template": {"metadata": {"annotations": {"e2e/seconds": str(seconds)}}, "spec": spec}}})
        return name

    def compare(self, output: str) -> str:
        address = f"http://127.0.0.1:{self.controller.ports['http']}"
        command = [self.controller.binaries / "berth", "compare", "--controller", address, "-o", output]
        return subprocess.check_output(command, text=True)

    def play(self, saved: str | None) -> None:
        before, prediction = self.run_mix("before", "--dry-run")
        after, comparison = self.run_mix("after")
        print(self.compare("table"))
        if saved:
            pathlib.Path(saved).write_text(self.controller.page("/history"))
        predicted, shown = prediction["figures"]["billWithSpotUSD"]["berth"], comparison["result"]["figures"]["billUSD"]
        self.check(f"before: {before:.2f} USD; predicted: {predicted:.2f}; after: {after:.2f}, "
                   f"so the prediction is off by {predicted / after - 1:+.1%}", abs(predicted / after - 1) <= 0.1)
        self.check(f"the comparison sets the result, {shown['result']:.2f} USD, beside that prediction",
                   abs(shown["result"] / after - 1) <= 0.1 and abs(shown["predicted"] / predicted - 1) <= 0.02)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("bin", type=os.path.abspath, help="the folder with the built berth")
    parser.add_argument("--history", type=os.path.abspath, help="a file in which to save the history")
    options = parser.parse_args()
    if missing := missing_programs((*PROGRAMS, "kubectl")):
        parser.error(f"not found: {', '.join(missing)}")
    os.chdir(pathlib.Path(__file__).resolve().parents[2])
    os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    with tempfile.TemporaryDirectory(prefix="berth-e2e-") as name:
        plane, story = RealPlane(name), None
        try:
            story = PredictedBill(plane, pathlib.Path(options.bin), program("kubectl"))
            story.start()
            story.play(options.history)
        except BaseException:
            print((plane.folder / "controller.log").read_text()[-12000:], file=sys.stderr)
            raise
        finally:
            if story:
                story.kubelets.stop()
            plane.stop()
    print("e2e: the predicted bill passed")


main()
