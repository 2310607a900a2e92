"""The plays of `control_plane.py` in which hardware breaks."""

import os
import pathlib
import re
import subprocess
import urllib.error
from typing import Any

from deployed_controller import NAMESPACE
from gang_story import Story
from simulated_kubelets import MERGE, NODES, node

EVENTS = "/apis/events.k8s.io/v1/namespaces/default/events"
FAULTS = f"/api/v1/namespaces/{NAMESPACE}/configmaps/berth-controller-faults"
GUIDE = pathlib.Path("docs/guides/when-a-node-breaks.md")


class BrokenNodePlays(Story):
    def nodes_of(self, job: str) -> list[str]:
        return sorted(pod["spec"]["nodeName"] for pod in self.members(job) if "nodeName" in pod["spec"])

    def notes(self, reason: str, name: str) -> str:
        """The text of the events with this reason about the object with this name."""
        events = self.plane.call("GET", EVENTS)["items"]
        return " ".join(one["note"] for one in events if one["reason"] == reason and one["regarding"]["name"] == name)

    def gang_conditions(self, job: str) -> set[str]:
        return {one["reason"] for pod in self.members(job) for one in pod["status"].get("conditions", [])
                if one["type"] == "berth.dev/GangHealthy"}

    def set_status(self, name: str, status: dict[str, Any]) -> None:
        self.plane.call("PATCH", f"{NODES}/{name}/status", {"status": status}, MERGE)

    def expect_on_page(self, path: str, words: str) -> None:
        def says_so():
            try:
                return words in self.controller.page(path)
            except urllib.error.HTTPError as error:
                # A new object has no page until the next analysis.
                if error.code != 404:
                    raise
                return False

        self.expect(f"{path} says {words}", says_so)

    def forget_faults(self) -> None:
        """Otherwise the large gangs of later plays would wait for the probation of repaired nodes."""
        self.controller.kill()
        if self.plane.finds(FAULTS):
            self.plane.call("DELETE", FAULTS)
        self.controller.start()

    def shell(self, commands: str, node_name: str = "") -> str:
        """Runs commands of the guide as the cluster's administrator, and returns their output."""
        folders = [str(self.controller.binaries), os.path.dirname(self.controller.kubectl), os.environ["PATH"]]
        environment = os.environ | {
            "KUBECONFIG": str(self.plane.kubeconfig), "PATH": ":".join(folders), "node": node_name}
        return subprocess.run(["bash", "-euc", commands], env=environment, check=True, text=True,
                              stdout=subprocess.PIPE, timeout=300).stdout

    def health_guide(self) -> None:
        """The four steps of "When a node breaks", as they are written."""
        rehearse, look, move, end = re.findall(r"```sh\n(.*?)```", GUIDE.read_text(), re.DOTALL)
        self.kubelets.gangs["train"] = 2
        faulty = self.shell(rehearse + 'echo "$node"').split()[-1]
        self.expect("the node is faulty, and the Job has its event", lambda: all(
            words in self.shell(look, faulty) for words in ("Faulty since", "XIDErrors", "Warning   GangOnFaultyNode")))
        self.shell(move, faulty)
        self.expect("the successor runs on a healthy node",
                    lambda: self.is_running("train") and faulty not in self.nodes_of("train"))
        self.shell(end, faulty)
        self.expect("the node is open, and its fault is remembered",
                    lambda: "on probation until" in self.shell('berth explain "node/$node"', faulty))
        self.expect("its pods are gone", lambda: not self.members("train"))
        self.forget_faults()

    def dead_kubelet(self) -> None:
        """A kubelet dies under a Job with a podFailurePolicy, and another under a Job like the example."""
        impatient = [{"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute",
                      "tolerationSeconds": 1}]
        trapped = self.job("trapped", 4, seconds=None, tolerations=impatient)
        example = self.job("example", 2, seconds=None, tolerations=impatient, has_policy=False)
        self.expect("both gangs run", lambda: self.is_running(trapped) and self.is_running(example))
        dead = [self.nodes_of(job)[0] for job in (trapped, example)]
        with self.kubelets.lock:
            machines = [self.kubelets.nodes.pop(name) for name in dead]

        stuck = f"stays Terminating on node {dead[0]}, which is unreachable"
        self.expect("the Job has an event that names the node", lambda: stuck in self.notes("GangStalled", trapped))
        self.expect("its pods have the condition", lambda: self.gang_conditions(trapped) == {"GangStalled"})
        self.expect_on_page("/metrics", f'gang="default/{trapped}",reason="GangStalled",faulty_node="{dead[0]}"}} 24')
        self.expect_on_page(f"/explain/default/{trapped}", f"kubectl taint node {dead[0]} node.kubernetes.io/out-of")
        self.expect_on_page("/page.json", stuck)
        self.expect("the example has its successor",
                    lambda: len(self.nodes_of(example)) == 3 and self.is_running(example))

        # Five nodes are free, and the stalled gang holds three.
        waiting = self.job("waiting", 8)
        self.expect("a waiting gang gets the stalled gang's nodes", lambda: self.are_complete([waiting]))
        [remedy] = re.findall(r"kubectl taint node NODE .*", GUIDE.read_text())
        for name in dead:
            self.shell(remedy.replace("NODE", name))
        self.expect("the remedy makes the gang whole", lambda: self.is_running(trapped))
        self.end([trapped, example, waiting])
        for name in dead:
            self.plane.call("DELETE", f"{NODES}/{name}")
        self.kubelets.add(machines)
        self.forget_faults()

    def reported_faults(self) -> None:
        """Three agents report faults, and a GPU fails under a running gang."""
        faults = {"sick-0": ("AcceleratedHardwareReady", "False"), "sick-1": ("SysLogsXIDError", "True"),
                  "sick-2": ("KernelDeadlock", "True")}
        # Exactly as large as the members, so that these nodes would be the best fit.
        self.kubelets.add([node(name, cpu=90) for name in faults])
        for name, (kind, status) in faults.items():
            self.set_status(name, {"conditions": [{"type": kind, "status": status}]})
        self.expect_on_page("/explain/node/sick-2", "KernelDeadlock=True")
        everywhere = self.job("everywhere", 13, seconds=None)
        self.expect("a gang that needs a faulty node waits, and names it", lambda: any(
            "node sick-0 reports AcceleratedHardwareReady=False" in self.placed(pod)
            for pod in self.members(everywhere)))
        self.end([everywhere])
        gang = self.job("careful", 3, seconds=None)
        self.expect("a smaller gang runs", lambda: self.is_running(gang))
        if set(self.nodes_of(gang)) & set(faults):
            self.fail(f"the gang is on {self.nodes_of(gang)}")

        reduced = self.nodes_of(gang)[0]
        self.set_status(reduced, {"allocatable": {"nvidia.com/gpu": "7"}})
        self.expect("the Job hears of the lost GPU", lambda: "device of 8" in self.notes("GangOnFaultyNode", gang))
        self.end([gang])
        small = self.job("small", 2, gpus=2, cpu=8, seconds=None)
        self.expect("a small gang runs", lambda: self.is_running(small))
        if reduced in self.nodes_of(small):
            self.fail("the small gang is on the node that lost a GPU")
        self.end([small])

        self.expect("the faults are stored", lambda: self.plane.finds(FAULTS) and
                    f"{reduced} nvidia.com/gpu" in self.plane.call("GET", FAULTS)["data"]["faults"])
        self.controller.kill()
        self.set_status(reduced, {"allocatable": {"nvidia.com/gpu": "8"}})
        self.controller.start()
        self.expect_on_page(f"/explain/node/{reduced}", "on probation until")
        for name in faults:
            self.kubelets.lose(name)
        self.forget_faults()
