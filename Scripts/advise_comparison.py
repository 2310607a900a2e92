#!/usr/bin/env python3
"""Prints the table of docs/reference/advise.md that holds a widely read comparison against today's prices.

usage: advise_comparison.py BERTH
"""
import json
import pathlib
import subprocess
import sys

EXAMPLES = pathlib.Path(__file__).parent.parent / "examples"
# The case, its figures, and what berth advise is asked.
CASES = [
    ("training, 8 × A100, 40 hours a week", "12,400 spot, 28,000 on demand", ["-f", EXAMPLES / "workload-training.yaml"]),
    (
        "1 million bursty calls a day",
        "1,800 Kubernetes, 800 serverless",
        ["--traffic", EXAMPLES / "traffic-bursty.csv"],
    ),
    (
        "10 million steady calls a day",
        "4,200 Kubernetes, 8,500 serverless",
        ["--traffic", EXAMPLES / "traffic-steady.csv"],
    ),
    (
        "real-time streams of two hours",
        "2,100 Kubernetes, serverless not viable",
        ["--traffic", EXAMPLES / "traffic-streams.csv", "--seconds-per-request", "7200"],
    ),
    (
        "batch on a GPU, 100,000 requests in one hour a night",
        "600 spot, 1,200 on demand",
        ["--traffic", EXAMPLES / "traffic-batch.csv", "--gpu-memory", "16Gi", "--seconds-per-request", "0.2"]
        + ["--latency-seconds", "3600"],
    ),
]


def cheapest(options, target, belongs):
    """The cheapest of some options that is quick enough; the quickest if none is."""
    possible = [option for option in options if "cannotRun" not in option and belongs(option["name"])]
    quick = [option for option in possible if option["p99Seconds"] <= target]
    if quick:
        return min(quick, key=lambda option: option["dollarsPerMonth"])
    return min(possible, key=lambda option: option["p99Seconds"], default=None)


def told(option):
    return f"{option['dollarsPerMonth']:,.0f} {option['name']}" if option else "serverless not possible"


def main():
    print("| case | its figures | here |")
    print("|---|---|---|")
    for case, figures, arguments in CASES:
        answer = json.loads(subprocess.check_output([sys.argv[1], "advise", *arguments, "-o", "json"], stderr=subprocess.DEVNULL))
        if "options" not in answer:
            job = answer["training"][0]
            here = f"{job['spot']['dollarsPerMonth']:,.0f} spot, {job['onDemand']['dollarsPerMonth']:,.0f} on demand"
        else:
            options = answer["options"]
            target = 3600 if "--latency-seconds" in arguments else max(1, 5 * answer["traffic"]["secondsPerRequest"])
            if "batch" in case:
                kinds = [lambda name: name.startswith("Kubernetes on spot"), lambda name: name.startswith("Kubernetes on demand")]
            else:
                kinds = [lambda name: name.startswith("Kubernetes on"), lambda name: not name.startswith("Kubernetes")]
            here = ", ".join(told(cheapest(options, target, kind)) for kind in kinds)
        print(f"| {case} | {figures} | {here} |")


main()
