#!/usr/bin/env python3
"""Runs a build with one line of progress, and prints the build's output only if it fails.

usage: quietly.py TITLE COMMAND...
"""

import re
import subprocess
import sys
import time


def main() -> int:
    title, *command = sys.argv[1:]
    start, lines, dot_count = time.monotonic(), [], 0
    print(title, end=" ", flush=True)
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, errors="replace") as build:
        for line in build.stdout or ():
            lines.append(line)
            if sys.stdout.isatty():
                if step := re.match(r"\[\d+/\d+\]", line):
                    print(f"\r\033[K{title} {step[0]}", end=" ", flush=True)
            elif time.monotonic() - start > 30 * (dot_count + 1):
                dot_count += 1
                print(".", end=" ", flush=True)
    print(f"{'failed after' if build.returncode else 'done in'} {time.monotonic() - start:.0f} s", flush=True)
    if build.returncode:
        sys.stderr.writelines(lines)
    return build.returncode


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
