"""The act in which the controller binds a few hundred pods of mixed sizes, and is timed."""
import http.client
import pathlib
import random
import urllib.parse

from harness import arrivals
from harness.client import Client
from harness.objects import OWN_BINDING, pod
from stage import Stage


def play(binaries: pathlib.Path, folder: pathlib.Path) -> None:
    print("--- how quickly, and how tightly, pods are placed ---\n")
    print("100 pods of 1 to 8 GPUs, with unequal CPU and memory, arrive on 60 nodes, 20 a second:", flush=True)
    chance = random.Random(1)
    sizes = [chance.choice([1, 1, 1, 1, 1, 2, 2, 2, 4, 8]) for _ in range(100)]
    cpus = [gpus * chance.choice([3, 8, 11, 20] if gpus <= 2 else [4, 8, 11]) for gpus in sizes]
    pods = [pod(f"job-{n}", gpus, cpus[n], **OWN_BINDING) for n, gpus in enumerate(sizes)]
    for one, gpus in zip(pods, sizes, strict=True):
        one["spec"]["containers"][0]["resources"]["requests"]["memory"] = f"{gpus * chance.choice([8, 48, 100])}Gi"
    stage = Stage(binaries, folder, "--nodes", "60xgpu:8")
    try:
        stage.wait_for("the controller leads", lambda: "berth_leader 1" in stage.page("/metrics"))
        address = urllib.parse.urlsplit(stage.server).netloc
        client = Client(lambda: http.client.HTTPConnection(address, timeout=60))
        found = arrivals.measure(client, pods, per_second=20)
        nodes = {one["spec"]["nodeName"] for one in stage.pods().values()}
    finally:
        stage.stop()
    print(f"    from creation to binding: median {found.millis(50):.0f} ms, 99th percentile {found.millis(99):.0f} ms")
    print(f"    {sum(sizes)} GPUs on {len(nodes)} nodes; no packing needs fewer than {-(-sum(sizes) // 8)}")
    print("    (this build is not optimised; docs/benchmarks.md has the figures beside kube-scheduler)\n", flush=True)
