#!/usr/bin/env python3
"""Checks on a real control plane that `berth controller` does no harm to a real Karpenter or cluster-autoscaler.

The neighbour is Karpenter 1.13 or cluster-autoscaler 1.36 with its kwok provider, whose machines are only Node objects.
The control plane's programs and kubectl come from KUBERNETES_BIN, or else from PATH.
Karpenter serves its metrics and probes on all addresses.
"""

import argparse
import os
import pathlib
import signal
import sys
import tempfile

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "e2e/harness"))
from autoscaler_plays import AutoscalerPlays
from karpenter_plays import KarpenterPlays
from real_plane import PROGRAMS, RealPlane, missing_programs, program

NEIGHBOURS: dict[str, type[KarpenterPlays | AutoscalerPlays]] = {
    "karpenter": KarpenterPlays, "autoscaler": AutoscalerPlays}


def path(text: str) -> pathlib.Path:
    return pathlib.Path(text).resolve()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("bin", type=path, help="the folder with the built berth")
    parser.add_argument("neighbour", choices=NEIGHBOURS)
    parser.add_argument("program", type=path, help="the neighbour's executable")
    parser.add_argument("source", type=path, help="the neighbour's source, for its CustomResourceDefinitions")
    parser.add_argument("plays", nargs="*", help="default: all")
    options = parser.parse_args()
    plays = NEIGHBOURS[options.neighbour]
    if unknown := set(options.plays) - set(plays.PLAYS):
        parser.error(f"no play {', '.join(sorted(unknown))}; there are {', '.join(plays.PLAYS)}")
    if missing := missing_programs((*PROGRAMS, "kubectl")):
        parser.error(f"not found: {', '.join(missing)}")
    os.chdir(pathlib.Path(__file__).resolve().parents[2])
    os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
    # Its processes are ended, whatever ends this one.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    with tempfile.TemporaryDirectory(prefix="berth-e2e-") as name:
        plane = RealPlane(name)
        story = None
        try:
            story = plays(plane, options.bin, program("kubectl"))
            story.start(options.program, options.source)
            for play in options.plays or plays.PLAYS:
                getattr(story, play)()
        except BaseException:
            for log in (plane.folder / "neighbour.log", plane.folder / "controller.log"):
                print(log.read_text()[-6000:] if log.exists() else "", file=sys.stderr)
            raise
        finally:
            if story:
                story.kubelets.stop()
            plane.stop()
    print(f"e2e: the plays beside {options.neighbour} passed")


main()
