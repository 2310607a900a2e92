#!/usr/bin/env python3
"""Replays openb traces on small clusters, and prints the GPUs that each policy leaves unallocated, in percent.

Each seed draws its own nodes from the trace's cluster, and its own order of arrival. The figures are means over the
seeds, taken when the pods have requested as many GPUs as the cluster has.
"""
import argparse
import concurrent.futures
import functools
import json
import pathlib
import random
import statistics
import subprocess
import tempfile

POLICIES = ["best-fit", "fgd", "berth"]


def replay(options: argparse.Namespace, trace: str, size: int, seed: int) -> list[float]:
    header, *rows = (options.traces / "openb_node_list_gpu_node.csv").read_text().splitlines()
    with tempfile.NamedTemporaryFile("w", suffix=".csv") as nodes:
        nodes.write("\n".join([header, *random.Random(seed).sample(rows, size), ""]))
        nodes.flush()
        command = [
            options.berth_loop, "openb", "--seed", str(seed), "-o", "json", "--nodes", nodes.name,
            "--pods", str(options.traces / f"openb_pod_list_{trace}.csv"), "--policy"]
        reports = [json.loads(subprocess.check_output([*command, policy])) for policy in POLICIES]
    # In a small cluster one pod can take the demand past 100 %.
    percent = next(key for key in ["100", "105", "110", "115"] if reports[0]["unallocatedPercent"][key] is not None)
    return [report["unallocatedPercent"][percent] for report in reports]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("berth_loop", help="an optimised berth-loop")
    parser.add_argument("traces", type=pathlib.Path, help="the folder of the openb traces")
    parser.add_argument("--only", nargs="+", default=["default", "cpu250", "gpushare60", "gpuspec33", "multigpu30"])
    parser.add_argument("--sizes", nargs="+", type=int, default=[16, 32, 64, 128])
    parser.add_argument("--seeds", type=int, default=20)
    options = parser.parse_args()
    print("| trace | nodes | best fit | FGD | Berth |\n|---|--:|--:|--:|--:|")
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        for trace in options.only:
            for size in options.sizes:
                results = pool.map(functools.partial(replay, options, trace, size), range(options.seeds))
                means = [f"{statistics.mean(column):.2f}" for column in zip(*results, strict=True)]
                print(f"| {trace} | {size} | {' | '.join(means)} |", flush=True)


if __name__ == "__main__":
    main()
