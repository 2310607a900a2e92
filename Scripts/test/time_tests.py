#!/usr/bin/env python3
"""Runs the built tests one at a time, and prints the CPU and wall seconds of each that takes a second or more.

usage: time_tests.py [--filter PATTERN] [--skip PATTERN]      after `make build-tests`

CPU seconds include the programs that a test runs, and hardly depend on what else the machine does.
"""

import os
import pathlib
import re
import subprocess
import sys
import time

PROGRAM = pathlib.Path(__file__).resolve().parents[2] / ".build/debug/berthPackageTests.xctest"
TEST_END = re.compile(r" Test (?!run with|case )(.*) (passed|failed) after ")


def cpu_seconds(pid: int) -> float:
    """User and system time of the process, and of its children that have ended."""
    fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")


def main() -> int:
    command = [str(PROGRAM), "--testing-library", "swift-testing", "--no-parallel", *sys.argv[1:]]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as tests:
        assert tests.stdout is not None
        cpu, wall = 0.0, time.monotonic()
        print("    CPU    wall")
        for line in tests.stdout:
            if "recorded an issue" in line:
                print(line, end="", file=sys.stderr)
            if end := TEST_END.search(line):
                cpu_before, wall_before = cpu, wall
                cpu, wall = cpu_seconds(tests.pid), time.monotonic()
                if wall - wall_before >= 1:
                    print(f"{cpu - cpu_before:7.1f} {wall - wall_before:7.1f}  {end[1]}", flush=True)
        print(f"{cpu:7.1f}          all tests")
    return tests.returncode


if __name__ == "__main__":
    sys.exit(main())
