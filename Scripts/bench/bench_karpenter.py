#!/usr/bin/env python3
"""Compares Karpenter alone with Berth buying through Karpenter, on one seeded stream of Jobs, gangs and Deployments.

The stream runs twice, for about ten minutes each, on a new control plane on loopback with simulated machines:

  alone   kube-scheduler places and Karpenter buys; Berth only observes
  berth   Berth places, and buys through Karpenter (packGPUs, buyNodes, pools: auto)

Each GPU family has a NodePool, and cheaper families have higher weights. The stream runs ten times faster than life,
and the figures are scaled back. Both programs' fixed timers are not scaled, and a busy machine distorts the times.
After each run, `berth compare` predicts Berth's bill from that run's history. The exit code is 1 if a program fails,
or if work or machines are left.

The executable is Karpenter 1.13 with a kwok provider that stands in for AWS; the stock one does not.

The script needs PyYAML. etcd, kube-apiserver, kube-controller-manager, kube-scheduler and helm come from the
folder in KUBERNETES_BIN, or else from PATH.
"""
import argparse
import json
import os
import pathlib
import shutil
import signal
import sys
import tempfile

sys.path.extend(
    str(pathlib.Path(__file__).resolve().parents[2] / name)
    for name in ["Scripts", "e2e/harness", "e2e/neighbours"])
from harness import ROOT
from harness.objects import Object
from head_to_head import berth, karpenter
from head_to_head.player import Player
from head_to_head.stream import stream
from helm_release import SERVICE_RANGE
from real_plane import PROGRAMS, RealPlane, missing_programs

# The simulated nodes send no heartbeats, so nothing may taint them for that.
APISERVER_FLAGS = ["--disable-admission-plugins=TaintNodesByCondition", "--service-cluster-ip-range", SERVICE_RANGE]
MANAGER_FLAGS = ["--controllers=*,-nodelifecycle"]


def run(name: str, options: argparse.Namespace, definitions: list[Object]) -> dict[str, float]:
    out = options.out / f"seed-{options.seed}" / name
    out.mkdir(parents=True, exist_ok=True)
    print(f"running {name}; its logs will be in {out}", file=sys.stderr)
    with tempfile.TemporaryDirectory(prefix="berth-bench-") as folder:
        plane = RealPlane(folder, apiserver_flags=APISERVER_FLAGS, manager_flags=MANAGER_FLAGS)
        try:
            karpenter.prepare(plane, definitions)
            # Karpenter's fixed waits add about 20 s and Berth's add 10 s, so both keep an empty node for 30 s.
            karpenter.start(plane, options.karpenter, empty_seconds=20 if name == "berth" else 10)
            release = berth.start(plane, options.berth, buys=name == "berth")
            figures = Player(plane).play(stream(options.seed))
            if failed := [str(process.args[0]) for process in plane.processes if process.poll()]:
                sys.exit(f"failed during the run: {', '.join(failed)}")
            figures |= berth.compare(release, out) | {"load average": os.getloadavg()[1]}
        finally:
            plane.stop()
            for log in plane.folder.glob("*.log"):
                shutil.copy(log, out)
    (out / "figures.json").write_text(json.dumps(figures))
    return figures


def executable(text: str) -> pathlib.Path:
    if not shutil.which(path := os.path.abspath(text)):
        raise argparse.ArgumentTypeError(f"{text} is not an executable file")
    return pathlib.Path(path)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("berth", type=executable, help="Berth's executable")
    parser.add_argument("karpenter", type=executable, help="Karpenter's executable")
    parser.add_argument("crds", type=pathlib.Path, help="a folder with that executable's CRDs, one in each .yaml file")
    parser.add_argument("--seed", type=int, default=1, help="default: 1")
    parser.add_argument("--out", type=pathlib.Path, default=ROOT / ".build/bench-karpenter",
                        help="a folder for logs, histories and figures; default: .build/bench-karpenter")
    options = parser.parse_args()
    if missing := missing_programs((*PROGRAMS, "helm")):
        parser.error(f"not found: {', '.join(missing)}")
    definitions = karpenter.read_definitions(options.crds)
    # The programs must not inherit cloud credentials, proxies, or settings for Karpenter.
    for name in set(os.environ) - {"PATH", "KUBERNETES_BIN", "LD_LIBRARY_PATH", "TMPDIR"}:
        del os.environ[name]
    os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    alone, with_berth = (run(name, options, definitions) for name in ("alone", "berth"))
    print(f"| seed {options.seed} | Karpenter alone | Berth buys through it |\n|---|--:|--:|")
    for row in alone:
        print(f"| {row} | {round(alone[row], 1):g} | {round(with_berth[row], 1):g} |")
    if any(alone[row] or with_berth[row]
           for row in ("jobs not finished", "services never ready", "machines left at the end")):
        sys.exit("work or machines were left, so the bills are not comparable")


if __name__ == "__main__":
    main()
