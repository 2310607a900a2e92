#!/usr/bin/env python3
"""Runs each test suite in a process of its own, and lists the suites by CPU time.

usage: test_times.py [PATTERN]     after `make build-tests`; PATTERN is a regular expression for MODULE.SUITE
"""

import os
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

RUNNER = [".build/debug/berthPackageTests.xctest", "--testing-library", "swift-testing"]


def run(suite: str) -> tuple[float, bool]:
    """The CPU seconds of the suite and its child processes, and whether it has passed. Prints its failures."""
    command = [*RUNNER, "--filter", f"^{re.escape(suite)}/"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, errors="replace") as process:
        lines = list(process.stdout or [])
        _, status, usage = os.wait4(process.pid, 0)
    if status:
        print(f"{suite} fails:\n" + "".join(line for line in lines if not re.search("[◇✔]", line)), flush=True)
    return usage.ru_utime + usage.ru_stime, status == 0


def main() -> None:
    names = subprocess.check_output([*RUNNER, "--list-tests"], text=True).splitlines()
    suites = sorted({name.split("/")[0] for name in names if re.search("".join(sys.argv[1:2]), name)})
    with ThreadPoolExecutor(2 * (os.cpu_count() or 1)) as pool:
        results = list(pool.map(run, suites))
    for (seconds, _), suite in sorted(zip(results, suites, strict=True), reverse=True):
        print(f"{seconds:7.1f}  {suite}")
    print(f"{sum(seconds for seconds, _ in results):7.1f}  CPU seconds in all")
    sys.exit(0 if all(has_passed for _, has_passed in results) else 1)


if __name__ == "__main__":
    main()
