#!/usr/bin/env python3
"""Times `berth advise` on a month of counts per minute at 1,000 requests a second: steady, and with noise of 30 %.

usage: bench_advise.py BERTH
"""
import os
import random
import subprocess
import sys
import tempfile
import time

START_SECONDS, MINUTES, PER_MINUTE = 1772409600, 30 * 1440, 60_000


def measure(berth, noise):
    """Wall time, CPU time and peak memory in MB of one run."""
    chance = random.Random(1)
    with tempfile.NamedTemporaryFile("w", suffix=".csv") as file:
        file.write("time,requests\n")
        for minute in range(MINUTES):
            file.write(f"{START_SECONDS + minute * 60},{max(0, round(PER_MINUTE * chance.gauss(1, noise)))}\n")
        file.flush()
        start = time.monotonic()
        process = subprocess.Popen([berth, "advise", "--traffic", file.name], stdout=subprocess.DEVNULL)
        _, status, usage = os.wait4(process.pid, 0)
    if status:
        sys.exit(f"{berth} advise failed")
    return time.monotonic() - start, usage.ru_utime + usage.ru_stime, usage.ru_maxrss * 1024 / 1e6


if len(sys.argv) != 2:
    sys.exit(__doc__)
for name, noise in (("steady", 0), ("noisy", 0.3)):
    print("{}: {:.1f} s, {:.1f} s of CPU, {:.0f} MB".format(name, *measure(sys.argv[1], noise)), flush=True)
