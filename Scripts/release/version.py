#!/usr/bin/env python3
"""Prints Berth's version. Its source is Sources/Commands/Berth/Berth.swift; fails if a copy or the tag differs."""

import argparse
import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
SOURCE = "Sources/Commands/Berth/Berth.swift"
# Helm and Kustomize read a clone's files as they are, so these have copies.
COPIES = {
    "charts/berth/Chart.yaml": r"(?m)^((?:version|appVersion): ).*$",
    "manifests/base/kustomization.yaml": r"(?m)^( *newTag: ).*$",
}


def current() -> str:
    # Semantic versioning, without the build metadata that an image's tag cannot have.
    found = re.search(r'(?m)^ *version: "(\d+\.\d+\.\d+(?:-[0-9A-Za-z.-]+)?)",$', (ROOT / SOURCE).read_text())
    return found[1] if found else sys.exit(f'version: {SOURCE} has no line like `version: "1.2.3",`')


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--write", action="store_true", help="update the copies in the chart and the manifests")
    parser.add_argument("--tag", help="the Git tag of a release, such as v1.2.3")
    arguments, version = parser.parse_args(), current()
    if arguments.tag not in (None, f"v{version}"):
        sys.exit(f"version: the tag is {arguments.tag}, but {SOURCE} says {version}")
    for name, pattern in COPIES.items():
        text = (ROOT / name).read_text()
        updated = re.sub(pattern, rf"\g<1>{version}", text)
        if arguments.write:
            (ROOT / name).write_text(updated)
        elif updated != text:
            sys.exit(f"version: {name} does not say {version}; run Scripts/release/version.py --write")
    print(version)


if __name__ == "__main__":
    main()
