#!/usr/bin/env python3
"""Writes the public declarations of the library products to api/, one file for each module. Needs a debug build.

A line has the enclosing type and the declaration, or a type and its conformances.
"""
import argparse
import collections
import concurrent.futures
import difflib
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile

from harness import ROOT
from harness.objects import Object

LISTS = ROOT / "api"
# The compiler adds these by itself, and differently in each of its versions.
IMPLICIT_PROTOCOLS = {"BitwiseCopyable", "Copyable", "Escapable", "SendableMetatype"}


def product_modules() -> list[str]:
    products = re.findall(r"\.library\(.*?targets: \[(.*?)\]", (ROOT / "Package.swift").read_text(), re.DOTALL)
    return sorted(set(re.findall(r'"(\w+)"', "".join(products))))


def extract(module: str, build: pathlib.Path) -> list[Object]:
    """The compiler's symbol graphs: one for the module, and one for each module that it extends."""
    maps = [*ROOT.glob("Sources/C/**/module.modulemap"), *build.glob("CJSONDocument.build/module.modulemap"),
            *build.parent.parent.glob("checkouts/Yams/Sources/CYaml/include/module.modulemap"),
            *build.glob("CYaml.build/module.modulemap")]
    with tempfile.TemporaryDirectory() as folder:
        done = subprocess.run(
            ["swift", "symbolgraph-extract", "-module-name", module, "-target", build.parent.name,
             "-I", build / "Modules", "-module-cache-path", build / "ModuleCache", "-output-dir", folder,
             "-skip-synthesized-members", "-skip-inherited-docs",
             *(word for one in maps for word in ("-Xcc", f"-fmodule-map-file={one}"))], capture_output=True, text=True)
        if done.returncode:
            sys.exit(f"cannot read the module {module} in {build}; run `make debug`\n{done.stderr[:2000]}")
        return [json.loads(path.read_text()) for path in pathlib.Path(folder).glob("*.json")]


def declarations(graphs: list[Object]) -> list[str]:
    symbols = {symbol["identifier"]["precise"]: symbol for graph in graphs for symbol in graph["symbols"]}
    names = {key: ".".join(symbol["pathComponents"]) for key, symbol in symbols.items()}
    lines = set()
    for symbol in symbols.values():
        text = " ".join("".join(part["spelling"] for part in symbol["declarationFragments"]).split())
        lines.add(f"{'.'.join(symbol['pathComponents'][:-1]) or symbol['pathComponents'][0]}: {text}")
    protocols = collections.defaultdict(set)
    for link in (link for graph in graphs for link in graph["relationships"] if link["kind"] == "conformsTo"):
        protocol = names.get(link["target"], link.get("targetFallback", "")).rpartition(".")[2]
        if link["source"] in names and protocol and protocol not in IMPLICIT_PROTOCOLS:
            protocols[names[link["source"]]].add(protocol)
    return sorted(lines | {f"{name}: conforms to {', '.join(sorted(own))}" for name, own in protocols.items()})


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--check", action="store_true", help="write nothing, and fail if a list differs")
    options = parser.parse_args()
    build, modules = (ROOT / ".build/debug").resolve(), product_modules()
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as threads:
        built = dict(threads.map(lambda module: (module, declarations(extract(module, build))), modules))
    listed = {path.stem: path.read_text().splitlines() for path in LISTS.glob("*.txt")}
    for module in sorted(built.keys() | listed.keys()):
        path = LISTS / f"{module}.txt"
        if options.check:
            for line in difflib.unified_diff(
                    listed.get(module, []), built.get(module, []), f"api/{path.name}", "the build", n=0, lineterm=""):
                print(line)
        elif module in built:
            path.write_text("".join(f"{line}\n" for line in built[module]))
        else:
            path.unlink()
    if options.check and built != listed:
        sys.exit("The public API has changed. Keep what is released, and make new declarations `package`.\n"
                 "If the change is intended, run `make api`.")


if __name__ == "__main__":
    main()
