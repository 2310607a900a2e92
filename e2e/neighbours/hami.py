#!/usr/bin/env python3
"""Checks on a real control plane that HAMi gives each pod the cards that `berth controller` chose.

HAMi's webhook and extender are real. The nodes, their cards and HAMi's device plugin are simulated.
The control plane's programs and kubectl come from KUBERNETES_BIN, or else from PATH.
"""

import argparse
import os
import pathlib
import signal
import sys
import tempfile

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "e2e/harness"))
from hami_plays import HAMiPlays
from real_plane import PROGRAMS, RealPlane, missing_programs, program


def path(text: str) -> pathlib.Path:
    return pathlib.Path(text).resolve()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("bin", type=path, help="the folder with the built berth")
    parser.add_argument("program", type=path, help="the executable `scheduler` of HAMi 2.10")
    parser.add_argument("plays", nargs="*", help=f"default: {' '.join(HAMiPlays.PLAYS)}")
    parser.add_argument("--pods", type=int, default=200, help="the number of pods in the play `churn` (default: 200)")
    parser.add_argument("--record", type=path, metavar="FILE", help="write the node and pods of the play `kinds`")
    options = parser.parse_intermixed_args()
    plays = options.plays or HAMiPlays.PLAYS
    if unknown := set(plays) - set(HAMiPlays.PLAYS):
        parser.error(f"no play {', '.join(sorted(unknown))}; there are {', '.join(HAMiPlays.PLAYS)}")
    if options.pods < 1:
        parser.error("--pods must be at least 1")
    if options.record and "kinds" not in plays:
        parser.error("--record needs the play kinds")
    missing = [str(one) for one in (options.bin / "berth", options.program) if not one.is_file()]
    if missing := missing + missing_programs((*PROGRAMS, "kubectl")):
        parser.error(f"not found: {', '.join(missing)}")
    os.chdir(pathlib.Path(__file__).resolve().parents[2])
    os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
    # Stops the child processes on SIGTERM too.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    with tempfile.TemporaryDirectory(prefix="berth-e2e-") as name:
        plane = RealPlane(name)
        story = None
        try:
            story = HAMiPlays(plane, options.bin, program("kubectl"), options.pods, options.record)
            story.start(options.program)
            for play in plays:
                getattr(story, play)()
        except BaseException:
            for log in (plane.folder / "neighbour.log", plane.folder / "controller.log"):
                print(log.read_text()[-3000:] if log.exists() else "", file=sys.stderr)
            raise
        finally:
            if story:
                story.kubelets.stop()
            plane.stop()
    print("e2e: the plays beside HAMi passed")


main()
