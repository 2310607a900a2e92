"""Interrupts each program of examples/train-on-spot, and checks that it resumes and reaches its last step.

Two torchrun processes on loopback stand for the pods of job.yaml. This script writes the notice and sends SIGTERM, as
their kubelets would. e2e/nodes/training_play.py checks Berth's side. train-on-spot.sh installs the frameworks.
"""

import argparse
import contextlib
import os
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterator

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "e2e/harness"))
from real_plane import free_ports, wait_for

EXAMPLES = pathlib.Path(__file__).resolve().parents[2] / "examples/train-on-spot"
RANK_COUNT, STEP_COUNT, PATIENCE_SECONDS = 2, 80, 600


class Pod:
    def __init__(self, script: pathlib.Path, folder: pathlib.Path, rank: int, port: int) -> None:
        self.annotations, self.log = folder / f"annotations-{rank}", folder / f"log-{rank}"
        self.annotations.write_text('berth.dev/checkpoint-every="10m"\n')
        environment = {
            "ANNOTATIONS": str(self.annotations), "CHECKPOINTS": str(folder), "STEPS": str(STEP_COUNT),
            "OMP_NUM_THREADS": "1", "GLOO_SOCKET_IFNAME": "lo", "HF_HUB_OFFLINE": "1"}
        with self.log.open("w") as log:
            self.process = subprocess.Popen(
                [sys.executable, "-m", "torch.distributed.run", f"--nnodes={RANK_COUNT}", "--nproc_per_node=1",
                 f"--node_rank={rank}", "--master_addr=127.0.0.1", f"--master_port={port}", script],
                cwd=folder, env=os.environ | environment, stdout=log, stderr=log)

    def notify(self, deadline: str) -> None:
        partial = self.annotations.with_suffix(".partial")
        partial.write_text(f'berth.dev/checkpoint-by="{deadline}"\n')
        partial.replace(self.annotations)

    def wait_for_lines(self, pattern: str, count: int = 1) -> list[str]:
        """All matches in the log, once there are at least `count`."""
        def matches() -> list[str]:
            has_ended = self.process.poll() is not None
            found = re.findall(f"^{pattern}", self.log.read_text(), re.MULTILINE)
            expect(len(found) >= count or not has_ended, f"the pod ended without printing {pattern}")
            return found if len(found) >= count else []

        return wait_for(f"the pod prints {pattern}", matches, PATIENCE_SECONDS)


def expect(is_so: bool, problem: str) -> None:
    if not is_so:
        sys.exit(f"e2e: {problem}")


@contextlib.contextmanager
def gang(script: pathlib.Path, folder: pathlib.Path) -> Iterator[list[Pod]]:
    [port] = free_ports(1)
    pods = [Pod(script, folder, rank, port) for rank in range(RANK_COUNT)]
    try:
        yield pods
    except BaseException:
        for pod in pods:
            print(f"{pod.log.name}:\n{pod.log.read_text()[-6000:]}", file=sys.stderr)
        raise
    finally:
        # torchrun ends its workers, by force if necessary.
        for pod in pods:
            pod.process.terminate()
        for pod in pods:
            pod.process.wait()


def interrupt(pods: list[Pod]) -> int:
    """Sends two notices, evicts rank 0, and returns the step of the last checkpoint."""
    first, saved = pods[0], r"checkpoint at step (\d+)\D"
    first.wait_for_lines("step 10: ")
    # Only one pod sees the first notice, as if the other's kubelet were late.
    first.notify("unknown")
    first.wait_for_lines(saved)
    for pod in pods:
        pod.notify("2030-01-01T00:00:00Z")
    step = int(first.wait_for_lines(saved, 2)[-1])
    first.wait_for_lines(f"step {step // 10 * 10 + 10}: ")
    first.process.terminate()
    codes = [pod.process.wait(PATIENCE_SECONDS) for pod in pods]
    expect(all(codes), f"an interrupted pod has succeeded: the exit codes are {codes}")
    expect(len(first.wait_for_lines(saved)) == 2, "a notice caused several checkpoints")
    return step


def resume(pods: list[Pod], step: int) -> None:
    for rank, pod in enumerate(pods):
        [start] = pod.wait_for_lines(rf"rank {rank} of {RANK_COUNT} starts after step (\d+)\n")
        expect(int(start) == step, f"rank {rank} starts after step {start}, but the checkpoint is of step {step}")
    pods[0].wait_for_lines(f"step {STEP_COUNT}: ")
    codes = [pod.process.wait(PATIENCE_SECONDS) for pod in pods]
    expect(not any(codes), f"the finished training has the exit codes {codes}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("scripts", nargs="*", type=pathlib.Path, help="default: all examples")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    for script in parser.parse_args().scripts or sorted(EXAMPLES.glob("with_*.py")):
        with tempfile.TemporaryDirectory(prefix="berth-e2e-") as folder:
            with gang(script.resolve(), pathlib.Path(folder)) as pods:
                step = interrupt(pods)
            with gang(script.resolve(), pathlib.Path(folder)) as pods:
                resume(pods, step)
        print(f"e2e: {script.name} saved at step {step}, failed when evicted, resumed and reached step {STEP_COUNT}",
              flush=True)


if __name__ == "__main__":
    main()
