#!/usr/bin/env python3
"""Checks that each folder of the control loop names only itself and earlier folders. Exits 1 on a breach.

It compares names: those of top-level types, and those of the members that extensions add to the view.
"""
import pathlib
import re
import sys
from collections.abc import Iterator

LOOP = pathlib.Path(__file__).resolve().parents[2] / "Sources/Core/ControlLoop"
ORDER = ["Values", "Facts", "Machines", "Holds", "Placing", "Disruption", "Buying", "Neighbours", "Loop"]
# The view shows the state of every folder, and every folder reads it.
VIEW = "View"

TEXT = re.compile(r'"(?:[^"\\\n]|\\[^(])*"|//.*')
TYPE = re.compile(r"^( *)(?:\w+ )*(?:struct|enum|class|protocol|typealias) (\w+)", re.M)
VIEW_EXTENSION = re.compile(r"^(?:extension|final class|protocol) (?:ClusterView|PodLocations)\b.*?^}", re.M | re.S)
MEMBER = re.compile(r"^    (?:\w+ )*(?:func|var|let) (\w+)", re.M)


def declared(code: str) -> set[str]:
    """The top-level types, and the members of the view with a leading dot."""
    members = {f".{name}" for body in VIEW_EXTENSION.findall(code) for name in MEMBER.findall(body)}
    return members | {name for indent, name in TYPE.findall(code) if not indent}


def named(code: str) -> set[str]:
    """The same names, where the code uses them. Its own nested types hide others."""
    members = re.findall(r"\bview(\.\w+)", code) + re.findall(r"\bself(\.\w+)", "".join(VIEW_EXTENSION.findall(code)))
    return set(members) | set(re.findall(r"(?<![.\w])[A-Z]\w+", code)) - {name for _, name in TYPE.findall(code)}


def breaches(loop: pathlib.Path) -> Iterator[str]:
    codes = {file.relative_to(loop): TEXT.sub("", file.read_text()) for file in sorted(loop.rglob("*.swift"))}
    ranks = {VIEW: -1} | {folder: rank for rank, folder in enumerate(ORDER)}
    yield from (f"{file} is in none of the folders {', '.join(ranks)}" for file in codes if file.parts[0] not in ranks)
    files = sorted((file for file in codes if file.parts[0] in ranks), key=lambda file: -ranks[file.parts[0]])
    # The earliest folder counts, if several declare a name.
    owners = {name: file for file in files for name in declared(codes[file])}
    for file in sorted(file for file in files if file.parts[0] != VIEW):
        for name in sorted(named(codes[file]) & owners.keys()):
            if ranks[owners[name].parts[0]] > ranks[file.parts[0]]:
                yield f"{file} names {name.lstrip('.')} of the later folder's {owners[name]}"


if __name__ == "__main__":
    sys.exit("\n".join(breaches(LOOP)) or 0)
