"""Installs Berth's chart, runs its controller, and asks it for the comparison."""
import json
import pathlib
import subprocess
import urllib.request

import helm_release
from harness import ROOT
from head_to_head import NAMESPACE, SPEED
from head_to_head.kubelets import PODS
from head_to_head.workloads import Workload
from real_plane import RealPlane, wait_for

CAPACITY = {"emptyDelaySeconds": 20, "consolidateAfterSeconds": 60, "restartHours": 0.02}
VALUES = {"packNamespaces": [NAMESPACE], "pageAccess": "open"}
OBSERVING = {"dryRun": True, "configuration": {"pools": "auto", "capacity": CAPACITY}}
BUYING = {"packGPUs": True, "buyNodes": True,
          "configuration": {"pools": "auto", "capacity": CAPACITY | {"maxUSDPerHour": 1000}}}


def start(plane: RealPlane, executable: pathlib.Path, *, buys: bool) -> helm_release.Release:
    for name in (NAMESPACE, helm_release.NAMESPACE):
        plane.call("POST", "/api/v1/namespaces", {"metadata": {"name": name}})
    # The controller runs as a local process, so Karpenter should not see the chart's pods.
    plane.call("POST", f"/api/v1/namespaces/{helm_release.NAMESPACE}/resourcequotas", {
        "metadata": {"name": "no-pods"}, "spec": {"hard": {"pods": "0"}}})
    release, values = helm_release.Release(plane, executable), plane.folder / "values.json"
    values.write_text(json.dumps(VALUES | (BUYING if buys else OBSERVING)))
    release.helm("install", "berth", str(ROOT / "charts/berth"), "--values", str(values))
    release.start_controller()
    if buys:
        probe = Workload("probe", 1, 1, {}).template() | {"metadata": {"name": "probe"}}
        wait_for("Berth gates new pods",
                 lambda: plane.call("POST", f"{PODS}?dryRun=All", probe)["spec"].get("schedulingGates"), 90)
    return release


def compare(release: helm_release.Release, out: pathlib.Path) -> dict[str, float]:
    """The bills of `berth compare`, scaled back to life. Saves its whole answer and the history in `out`."""
    address = f"http://127.0.0.1:{release.port}"
    with urllib.request.urlopen(f"{address}/history", timeout=60) as answer:
        (out / "history.json").write_bytes(answer.read())
    text = subprocess.check_output([release.berth, "compare", "--controller", address, "-o", "json"])
    (out / "compare.json").write_bytes(text)
    figures = json.loads(text)["figures"]
    bill = figures.get("billWithSpotUSD") or figures["billUSD"]
    return {"berth compare: observed bill, USD": bill["observed"] * SPEED,
            "berth compare: Berth's bill, USD": bill["berth"] * SPEED}
