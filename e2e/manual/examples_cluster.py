"""Runs a real control plane with three simulated nodes of 8 GPUs until it is told to end. For examples.sh.

usage: examples_cluster.py FOLDER

FOLDER gets `kubeconfig`, and `ready` once the nodes exist.
"""

import pathlib
import signal
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "e2e/harness"))
from real_plane import RealPlane
from simulated_kubelets import Kubelets, node


def main() -> None:
    folder = pathlib.Path(sys.argv[1])
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    plane = RealPlane(folder)
    kubelets = Kubelets(plane)
    try:
        kubelets.add([node(f"gpu-{index}", labels={"rack": "r0"}) for index in range(3)])
        (folder / "ready").touch()
        signal.pause()
    finally:
        kubelets.stop()
        plane.stop()


if __name__ == "__main__":
    main()
