"""The plays of `control_plane.py` in which Berth stops running work for a gang or for a team."""

import os
import pathlib
import re
import subprocess
from typing import Any

from gang_story import GATE, JOBS, PODS
from leader_first_plays import LeaderFirstPlays
from simulated_kubelets import node

CLIQUE = "nvidia.com/gpu.clique"


class SharingPlays(LeaderFirstPlays):
    def clique_job(self, name: str, size: int, annotations: dict[str, str]) -> str:
        container = {"name": "main", "image": "none", "resources": {"limits": {"nvidia.com/gpu": "4"}}}
        spec = {"restartPolicy": "Never", "terminationGracePeriodSeconds": 1, "schedulingGates": [{"name": GATE}],
                "nodeSelector": {"fleet": "nvl72"}, "containers": [container]}
        self.kubelets.gangs[name] = size
        self.plane.call("POST", JOBS.format("default"), {"metadata": {"name": name}, "spec": {
            "completionMode": "Indexed", "completions": size, "parallelism": size, "backoffLimitPerIndex": 3,
            "template": {"metadata": {"annotations": annotations}, "spec": spec}}})
        return name

    def clique_move(self) -> None:
        """Three cliques have 14 free nodes each. A gang of 16 gets one, although the leader is killed midway."""
        def nodes(numbers: range) -> list[dict[str, Any]]:
            return [node(f"c{clique}-n{number}", gpus=4, labels={CLIQUE: f"c{clique}.1", "fleet": "nvl72"})
                    for clique in range(3) for number in numbers]

        def noticed() -> int:
            pods = self.plane.call("GET", PODS.format("default"))["items"]
            return sum("berth.dev/checkpoint-by" in pod["metadata"].get("annotations", {}) for pod in pods)

        self.kubelets.add(nodes(range(4)))
        small = [self.clique_job(f"tune-{index}", 1, {"berth.dev/checkpoint-every": "30m"}) for index in range(12)]
        self.expect("small jobs run in all cliques", lambda: all(map(self.is_running, small)))
        before = {pod["metadata"]["uid"] for job in small for pod in self.members(job)}
        self.kubelets.add(nodes(range(4, 18)))
        gang = self.clique_job("wide", 16, {"berth.dev/topology-required": "nvlink"})
        self.expect("two jobs get a checkpoint notice", lambda: noticed() == 2)
        self.controller.kill()
        self.controller.start()
        self.expect("the gang runs", lambda: self.is_running(gang))
        self.expect("the moved jobs run again", lambda: all(map(self.is_running, small)))
        self.expect_whole([gang])
        running = {pod["metadata"]["uid"] for job in small for pod in self.members(job)
                   if pod["status"]["phase"] == "Running"}
        if len(before - running) != 2:
            self.fail(f"{len(before - running)} jobs were moved, where two are enough")
        self.end([*small, gang])
        for one in nodes(range(18)):
            self.kubelets.lose(one["metadata"]["name"])

    def team_guide(self) -> None:
        """The commands of docs/guides/share-between-teams.md. The play does what its `helm upgrade` would."""
        settings = (self.folder / "berth.yaml").read_text()
        shared = f"{settings}\nqueue: {{guarantees: {{vision: 64, speech: 32}}}}\n"
        self.plane.call("PATCH", self.controller.configuration_path, {"data": {"berth.yaml": shared}},
                        "application/merge-patch+json")
        self.restart_with(shared)
        guide = pathlib.Path("docs/guides/share-between-teams.md").read_text()
        work = self.folder / "guide"
        work.mkdir()
        (work / "examples").symlink_to(pathlib.Path("examples").resolve())
        # The last block cleans up, which the play does itself after its checks.
        commands = "helm() { :; }\n" + "".join(re.findall(r"```sh\n(.*?)```", guide, re.DOTALL)[:-1])
        environment = {"KUBECONFIG": str(self.plane.kubeconfig),
                       "PATH": f"{self.controller.binaries}:{os.environ['PATH']}"}
        output = subprocess.check_output(["bash", "-ec", commands], cwd=work, env=os.environ | environment, text=True)
        for shown in re.findall(r"```text\n(.*?)```", guide, re.DOTALL):
            if shown not in output:
                self.fail(f"the guide shows\n{shown}but its commands print\n{output}")
        self.expect("one gang has made way", lambda: "vision holds 80 of 64" in self.controller.page("/queue"))
        self.end([f"train-{number}" for number in range(1, 7)], "vision")
        self.end(["train"], "speech")
        self.restart_with(settings)
