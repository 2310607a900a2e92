#!/usr/bin/env python3
"""Counts the controller's instructions for one change, in a cluster and in one of ten times its size.

The clusters and changes are those of bench_changes.py. callgrind counts the imports and their cycles, from the first
event to the pod's start. Each event gets its own import. The median of some changes is taken.
Fails if a count grows with the cluster.
"""
import argparse
import pathlib
import re
import shlex
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile

sys.path.extend(str(pathlib.Path(__file__).resolve().parents[2] / name) for name in ["Scripts", "e2e/harness"])
from bench_changes import Run
from harness.processes import wait_until_quiet

NODE_COUNTS = (300, 3000)
CHANGES = {"a new pod": Run.add_pod, "a node that joins, and a new pod": Run.add_node}
REPEAT_COUNT = 9
MOST_GROWTH = 1.5
# valgrind writes to the mask of sigsuspend, and crashes because libdispatch passes a constant one.
SIGSUSPEND = "int pause(void); int sigsuspend(const void *mask) { return pause(); }"


def counting_program(berth: str, folder: pathlib.Path) -> str:
    """A program that runs berth under callgrind, which cannot read Swift's debug information."""
    subprocess.run(["strip", "--strip-debug", "-o", folder / "berth", berth], check=True)
    subprocess.run(["cc", "-shared", "-o", folder / "sigsuspend.so", "-xc", "-"], input=SIGSUSPEND.encode(), check=True)
    command = ["env", f"LD_PRELOAD={folder}/sigsuspend.so", "valgrind", "--tool=callgrind", "--fair-sched=yes",
               "--instr-atstart=no", "--toggle-collect=*ControllerAAC9importNow*yyF",
               f"--callgrind-out-file={folder}/counts", f"{folder}/berth"]
    program = folder / "counted"
    program.write_text(f'#!/bin/sh\nexec {shlex.join(command)} "$@"\n')
    program.chmod(0o755)
    return str(program)


def count(berth: str, change: str, node_count: int, folder: pathlib.Path) -> float:
    run = Run(counting_program(berth, folder), node_count, folder, keeps_events_apart=True)
    process = run.controller.process

    def make_change(number: int, option: str) -> None:
        CHANGES[change](run, number)
        wait_until_quiet([process], cores=0.2, seconds=2)
        subprocess.run(["callgrind_control", option, str(process.pid)], check=True, capture_output=True)

    try:
        run.controller.wait_until_leading()
        make_change(REPEAT_COUNT, "--instr=on")
        for number in range(REPEAT_COUNT):
            make_change(number, "--dump")
    finally:
        process.kill()
        process.wait()
        run.server.shutdown()
    dumps = "".join(path.read_text() for path in folder.glob("counts.*"))
    counts = [int(total) for total in re.findall(r"(?m)^totals: ([1-9]\d*)", dumps)]
    if len(counts) < REPEAT_COUNT:
        sys.exit(f"callgrind counted {len(counts)} of {REPEAT_COUNT} changes; was Controller.importNow renamed?")
    return statistics.median(counts)


def main() -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("berth", help="an optimised executable")
    berth = parser.parse_args().berth
    if not shutil.which("valgrind"):
        parser.error("valgrind is needed")
    for change in CHANGES:
        counts: list[float] = []
        for node_count in NODE_COUNTS:
            with tempfile.TemporaryDirectory() as folder:
                counts.append(count(berth, change, node_count, pathlib.Path(folder)))
            print(f"{node_count:,} nodes: {counts[-1]:,.0f} instructions for {change}", flush=True)
        if counts[1] > MOST_GROWTH * counts[0]:
            sys.exit(f"the count grew {counts[1] / counts[0]:.1f} times; at most {MOST_GROWTH} is allowed")


if __name__ == "__main__":
    main()
