#!/usr/bin/env python3
"""Prices jobs without checkpoints on the markets of bench_bill.py.

Each cell is the bill divided by the bill without spot, for a written pool and with a discovered pool's one try.
The last two columns are means of the markets. A lone job has endless retries, and is replayed from six starts.
Of the lists, the jobs of 4 to 72 hours are replayed. No job states its run time.
Exits with 1 if a job does not finish.
"""
import statistics
import sys
from collections import Counter
from typing import Any

from bench_bill import CREDIT, MARKETS, TICK, read_jobs, read_options, read_zones, simulate

HOUR: int = 3600


def starts(zones: list[list[int]]) -> list[list[list[int]]]:
    """The market as it goes on from six times, 41 hours apart."""
    ticks = [number * 41 * HOUR // TICK for number in range(6)]
    return [[zone[tick % len(zone):] + zone[:tick % len(zone)] for zone in zones] for tick in ticks]


def show(name: str, markets: list[list[dict[str, Any]]]) -> Counter[str]:
    """Prints the means of the markets and the worst single replay, and returns the failed jobs by cause."""
    ratios = [[report["bill"]["usd"] / report["billWithoutSpot"]["usd"] for report in market] for market in markets]
    means = [statistics.mean(market) for market in ratios]
    cells = [f"{value:.2f}" for value in (*means, statistics.geometric_mean(means), max(map(max, ratios)))]
    reports = [report for market in markets for report in market]
    cells += [f"{statistics.mean(report['bill']['restarts'] for report in reports):.1f}",
              f"{statistics.mean(report['bill']['meanDelayMinutes'] for report in reports):.0f}"]
    print(f"| {name} | {' | '.join(cells)} |", flush=True)
    return sum((Counter(report["failedJobs"]) for market in markets for report in market), Counter())


def main() -> int:
    options = read_options(__doc__)
    markets = [read_zones(options.traces, market) for market in MARKETS]
    lists = [[job for job in read_jobs(path) if 4 * HOUR <= job[1] <= 72 * HOUR]
             for path in sorted(options.lists.glob("*.csv.gz"))]
    print(f"| jobs | {' | '.join(MARKETS)} | all | worst replay | restarts | mean delay, min |\n|---|{'--:|' * 7}")
    failed: Counter[str] = Counter()
    for has_try, pool in ((False, "written"), (True, "discovered")):
        for hours in (4, 24, 72):
            job = (0, hours * HOUR, 8, "lone")
            failed += show(f"{pool}: one job of {hours} h", [
                [simulate(options.berth, [job], start, has_try, checkpoint_s=0) for start in starts(zones)]
                for zones in markets])
        failed += show(f"{pool}: the lists, with 6 retries", [
            [simulate(options.berth, jobs, zones, has_try, checkpoint_s=0, retries=6) for jobs in lists]
            for zones in markets])
    print(f"Jobs that did not finish: {dict(failed) or 'none'}.\n{CREDIT}")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
