#!/usr/bin/env python3
"""Runs the commands that the manual shows with their output, and checks that they still print it.

A sample is a line `$ berth …` in a `console` block that reads a file of the examples. Each paragraph of its output must
be printed exactly, in this order. A line `...` stands for omitted lines.
"""

import itertools
import pathlib
import re
import shlex
import subprocess
import sys
from collections.abc import Iterator

ROOT = pathlib.Path(__file__).resolve().parents[2]


def samples(page: pathlib.Path) -> Iterator[tuple[str, str]]:
    """Each command without the program's name, and the output that the page shows."""
    for block in re.findall(r"^```console\n(.*?)^```", page.read_text(), re.MULTILINE | re.DOTALL):
        for sample in re.split(r"^\$ ", block, flags=re.MULTILINE)[1:]:
            command, _, shown = sample.partition("\n")
            if command.startswith("berth ") and " examples/" in command:
                yield command.removeprefix("berth "), shown


def first_missing(shown: str, printed: str) -> str | None:
    rest = "\n" + printed
    for is_gap, lines in itertools.groupby(shown.splitlines(), lambda line: line in ("", "...")):
        if not is_gap:
            paragraph = "\n".join(lines)
            _, found, after = rest.partition(f"\n{paragraph}\n")
            if not found:
                return paragraph
            rest = "\n" + after
    return None


def main(berth: str) -> int:
    failures = 0
    for page in [ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md"))]:
        for command, shown in samples(page):
            run = subprocess.run([berth, *shlex.split(command)], cwd=ROOT, capture_output=True, text=True, check=False)
            if missing := first_missing(shown, run.stdout):
                failures += 1
                print(f"{page.relative_to(ROOT)}: berth {command} does not print\n{missing}")
                print(f"but\n{run.stdout}{run.stderr}")
    return 1 if failures else 0


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit("usage: documented_outputs.py BERTH")
    sys.exit(main(str(pathlib.Path(sys.argv[1]).resolve())))
