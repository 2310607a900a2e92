#!/usr/bin/env python3
"""Runs Berth beside a real Kueue, on a real control plane with simulated nodes.

Takes helm, kubectl, etcd and Kubernetes' programs from the folder in KUBERNETES_BIN, or else from PATH. Needs PyYAML,
and the right to listen on port 443 of a loopback address.
"""

import argparse
import os
import pathlib
import signal
import sys
import tempfile

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "e2e/harness"))
from helm_release import SERVICE_RANGE
from kueue_comparison import Comparison
from kueue_guide import Guide
from real_kueue import Kueue
from real_plane import PROGRAMS, RealPlane, define, missing_programs
from simulated_kubelets import Kubelets

PLAYS = ["preemption", "topology", "impossible", "shortage"]
STRATEGIES = ["LessThanOrEqualToFinalShare", "LessThanInitialShare"]


def arguments() -> argparse.Namespace:
    def absolute(text: str) -> pathlib.Path:
        return pathlib.Path(text).resolve()

    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("berth", type=absolute, help="Berth's executable")
    parser.add_argument("kueue", type=absolute, help="the executable of Kueue 0.19")
    parser.add_argument("source", type=absolute, help="Kueue's repository, for its manifests")
    commands = parser.add_subparsers(dest="command", required=True)
    guide = commands.add_parser("guide", help="follow the guide, with a simulated Karpenter")
    guide.add_argument("definition", type=absolute, help="a copy of the file that step 1 of the guide applies")
    guide.add_argument("--plays", nargs="*", choices=PLAYS, default=PLAYS, help="what to try after the guide")
    compare = commands.add_parser("compare", help="compare the answers of `berth plan` with what Kueue does")
    compare.add_argument("--seeds", type=int, default=20, help="sets of queues with fair sharing, and as many without")
    compare.add_argument("--from", dest="first", type=int, default=0, help="the first seed")
    compare.add_argument("--cases", type=absolute, default=".build/kueue-cases", help="for the inputs that differ")
    return parser.parse_args()


def follow_guide(kueue: Kueue, options: argparse.Namespace) -> None:
    kueue.start({})
    kubelets = Kubelets(kueue.plane)
    try:
        guide = Guide(kueue, kubelets, options.berth, str(options.definition))
        guide.follow()
        for play in options.plays:
            getattr(guide, play)()
    finally:
        kubelets.stop()


def compare(kueue: Kueue, options: argparse.Namespace) -> None:
    """Without the controllers of Jobs and JobSets no pods exist, so Kueue's victims stop at once."""
    define(kueue.plane, "jobset.x-k8s.io", "v1alpha2", "JobSet", "Namespaced")
    kueue.start({})
    comparison = Comparison(kueue, options.berth, options.cases)
    middle = options.first + options.seeds
    comparison.run(range(options.first, middle))
    kueue.start({"fairSharing": {"preemptionStrategies": STRATEGIES}})
    comparison.run(range(middle, middle + options.seeds))
    print("e2e: " + "; ".join(f"{name}: {count}" for name, count in sorted(comparison.counts.items())))
    if comparison.counts["differ"]:
        sys.exit("e2e: answers differ that are not marked as uncertain")


def main() -> None:
    options = arguments()
    os.chdir(pathlib.Path(__file__).resolve().parents[2])
    if folder := os.environ.pop("KUBERNETES_BIN", None):
        os.environ["PATH"] = f"{folder}:{os.environ['PATH']}"
    if missing := missing_programs((*PROGRAMS, "helm", "kubectl")):
        sys.exit(f"e2e: neither on PATH nor in KUBERNETES_BIN: {', '.join(missing)}")
    # Everything is on loopback, also the names of the webhooks' Services.
    os.environ["NO_PROXY"] = os.environ["no_proxy"] = "*"
    # Its processes are ended, whatever ends this one.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    with tempfile.TemporaryDirectory(prefix="berth-e2e-") as name:
        plane = None
        try:
            is_guide = options.command == "guide"
            plane = RealPlane(name, controllers=is_guide, apiserver_flags=["--service-cluster-ip-range", SERVICE_RANGE])
            (follow_guide if is_guide else compare)(Kueue(plane, options.kueue, options.source), options)
        except BaseException:
            for log in pathlib.Path(name).glob("*.log"):
                print(f"{log.name}:\n{log.read_text()[-3000:]}", file=sys.stderr)
            raise
        finally:
            if plane:
                plane.stop()
    print("e2e: Kueue passed")


if __name__ == "__main__":
    main()
