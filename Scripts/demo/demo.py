#!/usr/bin/env python3
"""The story of `make demo`: Berth's controller packs pods, buys spot nodes for a gang, and replaces a reclaimed one.

The API server, the kubelets and the cloud are simulated on 127.0.0.1. Every result is read from the cluster or the
controller, and the demo fails if one contradicts its story.
"""

import argparse
import contextlib
import json
import re
import signal
import sys
import tempfile
from collections.abc import Callable, Iterable
from functools import partial
from pathlib import Path
from typing import Any

sys.path.extend(str(Path(__file__).resolve().parents[2] / name) for name in ["Scripts", "e2e/harness"])
import demo_cluster as cluster
from harness.objects import Object, collection_path
from stage import Stage

MEMBERS = [f"llm-{rank}" for rank in range(cluster.GANG_SIZE)]


def say(*lines: str) -> None:
    print(*lines, sep="\n", flush=True)


def table(*rows: Iterable[object]) -> None:
    cells = [[str(cell) for cell in row] for row in rows]
    widths = [max(map(len, column)) for column in zip(*cells, strict=True)]
    say(*("     " + "  ".join(map(str.ljust, row, widths)).rstrip() for row in cells))


def expect(is_so: bool, what: str) -> None:
    if not is_so:
        sys.exit(f"demo: expected that {what}")


class Story:
    def __init__(self, stage: Stage) -> None:
        self.stage = stage

    # MARK: Reading and writing

    def create(self, items: Iterable[Object]) -> None:
        for item in items:
            self.stage.call("POST", collection_path(item), item)

    def until(self, what: str, is_so: Callable[[], Any]) -> Any:
        return self.stage.wait_for(what, is_so, seconds=120)

    def pods(self) -> dict[str, Object]:
        return {pod["metadata"]["name"]: pod for pod in self.stage.call("GET", "/api/v1/pods")["items"]}

    def running(self, names: list[str]) -> dict[str, str]:
        """Waits until the pods run, and returns their nodes."""
        self.until(f"{names} run", lambda: set(names) <= {
            name for name, pod in self.pods().items() if pod["status"].get("phase") == "Running"})
        return {name: pod["spec"]["nodeName"] for name, pod in self.pods().items() if name in names}

    def audit(self, action: str) -> list[Object]:
        return [one for one in self.stage.records() if one.get("level") == "audit" and one.get("action") == action]

    def metric(self, name: str) -> float:
        return sum(map(float, re.findall(rf"(?m)^{name}(?:{{.*}})? (\S+)$", self.stage.page("/metrics"))))

    def show_gang(self) -> dict[str, str]:
        places = self.running(MEMBERS)
        groups = {node: self.stage.call("GET", f"/api/v1/nodes/{node}")["metadata"]["labels"][cluster.CLIQUE]
                  for node in places.values()}
        table(("POD", "NODE", "NVSWITCH GROUP"), *((name, node, groups[node]) for name, node in places.items()))
        expect(len(set(groups.values())) == 1, "the gang runs in one NVSwitch group")
        return places

    # MARK: The story

    def begin(self) -> None:
        say("", "This is Berth's real controller on a simulated cluster. The nodes, GPUs and prices are made up.")
        self.create({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}}
                    for name in ("research", "serving", "training"))
        self.create([*cluster.nodes(), *map(cluster.machine_deployment, cluster.SPOT_USD_PER_HOUR)])
        self.until("the controller leads", lambda: self.metric("berth_leader") and self.metric("berth_gpus"))

    def pack(self) -> None:
        say("", f"1. {len(cluster.JOBS)} pods of unequal shape arrive at 3 nodes with 8 GPUs, 96 CPUs and 1100 GiB.")
        places: dict[str, str] = {}
        for job in cluster.JOBS:
            self.create([cluster.job(*job)])
            places |= self.running([job[0]])
        table(("NODE", "POD", "GPUS", "CPUS", "GiB"), *sorted((places[job[0]], *job) for job in cluster.JOBS))
        expect(len(set(places.values())) == 2, "the pods fill two nodes")
        say("   Berth packs them onto 2 nodes, so the third stays free for a large job.")

    def share(self) -> None:
        say("", f"2. Two small models state their GPU memory, and share a time-sliced card of {cluster.CARD_MIB} MiB.")
        self.create(cluster.model(*model) for model in cluster.MODELS)
        places = self.running([name for name, _ in cluster.MODELS])
        cards = {name: self.until(f"{name} has a card", partial(self.stage.cards, name))[0] for name in places}
        table(("NODE", "POD", "CARD", "MiB"), *((places[name], name, cards[name], mib) for name, mib in cluster.MODELS))
        expect(len({(places[name], cards[name]) for name in places}) == 1, "the models share a card")

    def buy(self) -> dict[str, str]:
        offers = " and ".join(f"${usd} in {zone}" for zone, usd in cluster.SPOT_USD_PER_HOUR.items())
        say("", f"3. A training job is a gang: its {len(MEMBERS)} pods of 8 GPUs must start together, in one NVSwitch "
            "group.", f"   It does not fit. An hour of a spot node costs {offers}.")
        self.create(map(cluster.trainer, MEMBERS))
        launch = self.until("nodes are bought", lambda: self.audit("launch"))[0]
        say(f"   Berth buys {launch['nodes']} x {launch['offering']}, and starts the gang when all have joined.")
        return self.show_gang()

    def interrupt(self, before: dict[str, str]) -> None:
        lost = before[MEMBERS[0]]
        say("", f"4. The cloud reclaims {lost}, with 25 seconds of notice.")
        taint = {"key": "cloud.google.com/impending-node-termination", "effect": "NoSchedule"}
        self.stage.call("PATCH", f"/api/v1/nodes/{lost}", {"spec": {"taints": [taint]}}, "application/merge-patch+json")
        marks = self.until("all members have a notice", lambda: self.audit("mark")[len(MEMBERS) - 1:])
        table((marks[0]["time"][11:19], f"Berth asks all {len(MEMBERS)} pods to write a checkpoint."))
        launch = self.until("a replacement is bought", lambda: self.audit("launch")[1:])[0]
        bought = f"{launch['nodes']} x {launch['offering']}"
        table((launch["time"][11:19], f"It buys {bought}, to keep them in one group."))
        evictions = self.until("the gang is evicted", lambda: not self.pods().keys() & MEMBERS and self.audit("evict"))
        table((evictions[0]["time"][11:19], "It evicts the gang. The job creates its pods again, and they run:"))
        self.create(map(cluster.trainer, MEMBERS))
        after = self.show_gang()
        expect(lost not in after.values(), "the gang has left the reclaimed node")

    def pay(self) -> None:
        self.until("only the gang's machines are left", lambda: self.metric("berth_bought_machines") == len(MEMBERS))
        spot, on_demand = self.metric("berth_spend_usd_per_hour"), len(MEMBERS) * cluster.ON_DEMAND_USD_PER_HOUR
        spent, unsaved = self.metric("berth_spend_usd_total"), self.metric("berth_spend_if_on_demand_usd_total")
        say("", "5. Berth removes the empty nodes. The bill for what it bought:")
        table(("", "AN HOUR", "SO FAR"), ("on spot", f"${spot:.2f}", f"${spent:.2f}"),
              ("the same on demand", f"${on_demand:.2f}", f"${unsaved:.2f}"))
        expect(0 < spent < unsaved, "spot costs less")
        say("   Real interruptions also cost repeated work. docs/benchmarks.md has the savings on recorded markets.")

    def save_page(self, file: Path) -> None:
        """Without the parts that need a running controller."""
        def still(match: re.Match[str]) -> str:
            return match[1] + json.dumps(json.loads(match[2]) | {"refresh": None}).replace("<", "\\u003c")

        page = re.sub(r'(?s)(<script id="document"[^>]*>)(.*?)(?=</script>)', still, self.stage.page("/"))
        file.write_text(re.sub(r'<a [^>]*href="compare".*?</a>', "", page))


def play(stage: Stage, berth: Path, page: Path) -> None:
    story = Story(stage)
    story.begin()
    story.pack()
    story.share()
    story.interrupt(story.buy())
    story.pay()
    story.save_page(page)
    say("", f"Open Berth's page of this cluster: {page.resolve().as_uri()}", "", "Next:")
    table(("price a training job", f"{berth} plan examples/training-cost.yaml --config examples/pools-spot.yaml"),
          ("plan your cluster, read-only", f"{berth} plan"), ("install Berth", "docs/guides/install.md"))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binaries", type=Path, help="the folder with berth and fake-apiserver")
    parser.add_argument("page", type=Path, help="the file for the saved page")
    parser.add_argument("--keep", action="store_true", help="leave the cluster running until Ctrl-C")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="berth-demo-") as folder, contextlib.suppress(KeyboardInterrupt):
        settings = Path(folder, "berth.yaml")
        settings.write_text(json.dumps(cluster.configuration()))
        stage = Stage(arguments.binaries, Path(folder), "--machines", configuration=settings)
        try:
            play(stage, arguments.binaries / "berth", arguments.page)
            if arguments.keep:
                pods = "get pods -A -o custom-columns=POD:.metadata.name,NODE:.spec.nodeName"
                say("", f"Running until Ctrl-C: {stage.pages}, kubectl --kubeconfig {stage.kubeconfig} {pods}")
                signal.pause()
        finally:
            stage.stop()


if __name__ == "__main__":
    main()
