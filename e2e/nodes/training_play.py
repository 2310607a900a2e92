"""The job of docs/guides/train-on-spot.md, with Debian's PyTorch in place of its image."""

import contextlib
import re
import time

import images
import names
from cluster import until
from machine import GPUs
from paths import ROOT
from real_plane import Refused
from scene import JOBS, Scene, expect, name_of

EXAMPLE = ROOT / "examples/train-on-spot"
# The first announces no time, the second two minutes. So the annotation appears, and then its value changes.
WARNING_TAINT = "aws-node-termination-handler/rebalance-recommendation"
NOTICE_TAINT = "aws-node-termination-handler/spot-itn"


class Log:
    """The output of a pod of rank 0. It stays readable after the pod is deleted."""

    def __init__(self, scene: Scene, pod: str) -> None:
        self.scene, self.pod, self.text = scene, pod, ""

    def find(self, pattern: str) -> list[str]:
        with contextlib.suppress(Refused):
            self.text = max(self.text, self.scene.log(self.pod), key=len)
        return re.findall(pattern, self.text, re.MULTILINE)

    def wait(self, pattern: str) -> str:
        """The first match."""
        def find() -> list[str]:
            found = self.find(pattern)
            has_failed = self.scene.seen[self.pod]["status"]["phase"] == "Failed"
            expect(found or not has_failed, f"{self.pod} failed:\n{self.text[-2000:]}")
            return found

        return until(f"{self.pod} prints {pattern}", find)[0]


def submit(scene: Scene) -> None:
    """All nodes see the machine's files, so a folder serves as the shared volume."""
    scene.create("/api/v1/persistentvolumes", {"metadata": {"name": "checkpoints"}, "spec": {
        "accessModes": ["ReadWriteMany"], "capacity": {"storage": "1Gi"},
        "hostPath": {"path": str(scene.cluster.folder / "checkpoints"), "type": "DirectoryOrCreate"}}})
    scene.create("/api/v1/namespaces/default/configmaps", {
        "metadata": {"name": "train"}, "data": {script.name: script.read_text() for script in EXAMPLE.glob("*.py")}})
    manifest = scene.cluster.folder / "torchrun-job.yaml"
    manifest.write_text(re.sub("image: .*", f"image: {images.TORCH}", (EXAMPLE / "job.yaml").read_text()))
    scene.created += ["/api/v1/namespaces/default/persistentvolumeclaims/train-checkpoints",
                      "/api/v1/namespaces/default/services/train", f"{JOBS}/train"]
    scene.cluster.run("kubectl", "apply", "-f", manifest)


def announce(scene: Scene, log: Log, node: str, taint: str) -> int:
    """Taints the node, and returns the step of the checkpoint that follows."""
    def deadline() -> str:
        return scene.seen[log.pod]["metadata"]["annotations"].get(names.CHECKPOINT_BY, "")

    before = deadline()
    scene.cluster.run("kubectl", "taint", "node", node, f"{taint}=rehearsal:NoSchedule")
    start = time.monotonic()
    until(f"{names.CHECKPOINT_BY} changes", lambda: deadline() != before, 60)
    step = int(log.wait(rf"^checkpoint at step (\d+): checkpoint-by is {re.escape(deadline())}$"))
    scene.figures.append(f"checkpoint at step {step}, {time.monotonic() - start:.0f} s after {taint.split('/')[1]}")
    return step


def interruption(scene: Scene) -> None:
    """torchrun gets a notice, writes a checkpoint, loses the node of rank 0, and resumes from that step."""
    images.write(scene.cluster.folder, images.TORCH)
    scene.cluster.add_nodes(GPUs(), GPUs(), GPUs(), image_names=[images.TORCH])
    submit(scene)
    first = until("rank 0 runs", lambda: scene.running("train-0"))[0]
    before, node = Log(scene, name_of(first)), first["spec"]["nodeName"]
    before.wait(r"^step 20: ")

    announce(scene, before, node, WARNING_TAINT)
    step = announce(scene, before, node, NOTICE_TAINT)
    losses = until("the training continues", lambda: [
        (int(number), loss) for number, loss in before.find(r"^step (\d+): loss (\S+)$") if int(number) > step + 10])
    until("Berth evicts rank 0", lambda: "deletionTimestamp" in scene.seen[before.pod]["metadata"])
    start = time.monotonic()
    until("rank 0 has ended", lambda: before.pod in scene.deleted)
    scene.cluster.remove_node(node)

    after = Log(scene, name_of(until("rank 0 runs again", lambda: scene.running("train-0"))[0]))
    resumed_step = int(after.wait(r"^rank 0 of 2 starts after step (\d+)$"))
    scene.figures.append(f"resumed after step {resumed_step}, {time.monotonic() - start:.0f} s after the eviction")
    expect(resumed_step == step, f"the last checkpoint was at step {step}")
    # An equal loss shows that the weights and the optimizer's state are those of the checkpoint.
    number, loss = losses[0]
    repeated = after.wait(rf"^step {number}: loss (\S+)$")
    expect(repeated == loss, f"step {number} had the loss {loss} before the interruption, and {repeated} after it")
