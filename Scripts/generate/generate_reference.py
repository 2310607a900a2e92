#!/usr/bin/env python3
"""Writes the reference of the commands from the program's own help, and that of the chart from values.yaml.

It also writes the part of the chart's values.schema.json that describes the configuration, as the controller reads it.

usage: generate_reference.py [--check] BERTH

With --check nothing is written, and the exit code is 1 if a file is out of date.
"""

import argparse
import difflib
import json
import pathlib
import re
import subprocess
import sys
import textwrap
from collections.abc import Iterator
from typing import Any

from configuration_schema import configuration_schema

ROOT = pathlib.Path(__file__).resolve().parents[2]
REFERENCE = ROOT / "docs" / "reference"
CHART = ROOT / "charts" / "berth"
Json = dict[str, Any]


def linked(text: str) -> str:
    """Turns the paths of the manual's pages into links."""
    return re.sub(
        r"docs/([\w/-]+\.md)", lambda path: f"[{path[0]}]({('../' + path[1]).removeprefix('../reference/')})", text
    )


def row(*cells: str) -> str:
    return "| " + " | ".join(linked(cell).replace("|", "\\|") for cell in cells) + " |"


def spelling(argument: Json) -> str:
    value = f"<{argument.get('valueName')}>" + ("..." if argument["isRepeating"] else "")
    if argument["kind"] == "positional":
        return value
    names = ", ".join(("--" if name["kind"] == "long" else "-") + name["name"] for name in argument["names"])
    return names if argument["kind"] == "flag" else f"{names} {value}"


def argument_blocks(command: Json, name: str, described: dict[str, str]) -> Iterator[str]:
    """The table of arguments. `described` has the command of each earlier row, which is not repeated."""
    rows = []
    repeated: dict[str, list[str]] = {}
    for argument in command.get("arguments", []):
        if not argument["shouldDisplay"] or argument.get("preferredName", {}).get("name") in ("help", "version"):
            continue
        meaning = " ".join(f"{argument.get('abstract', '')} {argument.get('discussion', '')}".split())
        if values := argument.get("allValues"):
            meaning += " One of " + ", ".join(f"`{value}`" for value in values) + "."
        if not argument["isOptional"]:
            meaning += " Required."
        elif argument.get("defaultValue"):
            meaning += f" Default: `{argument['defaultValue']}`."
        line = row(f"`{spelling(argument)}`", meaning)
        if (first := described.setdefault(line, name)) == name:
            rows.append(line)
        else:
            repeated.setdefault(first, []).append(f"`{spelling(argument).split(' <')[0]}`")
    if rows:
        yield "\n".join(["| argument | meaning |", "|---|---|", *rows])
    for first, names in repeated.items():
        yield f"As for [`{first}`](#{first.replace(' ', '-')}): {', '.join(names)}."


def command_blocks(command: Json, name: str, described: dict[str, str]) -> Iterator[str]:
    """The paragraphs, examples and tables of a command and its subcommands."""
    yield f"## {name}"
    yield command["abstract"]
    for paragraph in filter(None, command.get("discussion", "").split("\n\n")):
        is_example = paragraph.startswith(" ")
        yield f"```sh\n{textwrap.dedent(paragraph)}\n```" if is_example else linked(paragraph)
    yield from argument_blocks(command, name, described)
    for subcommand in command.get("subcommands", []):
        if subcommand.get("shouldDisplay", True) and subcommand["commandName"] != "help":
            yield from command_blocks(subcommand, f"{name} {subcommand['commandName']}", described)


def commands_page(berth: str) -> list[str]:
    dump = subprocess.run([berth, "--experimental-dump-help"], check=True, stdout=subprocess.PIPE).stdout
    return [
        "# Commands",
        "Every command also takes `--help` and `--version`. `source <(berth --generate-completion-script bash)`\n"
        "turns on completion of options, namespaces, pods and gangs; `zsh` and `fish` work too.",
        *command_blocks(json.loads(dump)["command"], "berth", {}),
    ]


def value_rows(text: str, schema: Json, prefix: str = "") -> Iterator[str]:
    """A row for each value. Values that the schema divides into properties get a row for each of those."""
    entries = re.findall(r"^((?:#.*\n)*)(\w+):(.*)\n((?: .*\n)*)", text, re.MULTILINE)
    # Helm itself sets `global`.
    if differing := {key for _, key, _, _ in entries} ^ (set(schema["properties"]) - {"global"}):
        sys.exit(f"values.yaml and values.schema.json differ in {sorted(prefix + key for key in differing)}")
    for comment, key, value, block in entries:
        if "properties" in schema["properties"][key]:
            yield from value_rows(textwrap.dedent(block), schema["properties"][key], f"{prefix}{key}.")
        elif not comment:
            sys.exit(f"values.yaml: {prefix}{key} has no comment")
        else:
            default = value.strip() or "{" + ", ".join(line.strip() for line in block.splitlines()) + "}"
            yield row(f"`{prefix}{key}`", f"`{default}`", " ".join(line.lstrip("# ") for line in comment.splitlines()))


def chart_page() -> list[str]:
    rows = value_rows((CHART / "values.yaml").read_text(), json.loads((CHART / "values.schema.json").read_text()))
    return [
        "# Values of the Helm chart",
        "[The chart](../guides/install.md) refuses unknown values, and mistakes in `configuration`. It misses a few,\n"
        "such as a duration that is too long: `berth plan --config` finds those.",
        "\n".join(["| value | default | meaning |", "|---|---|---|", *rows]),
    ]


def folded(value: Any, indent: str) -> str:
    """JSON with a line for each member of an object that is too long for one line."""
    text = json.dumps(value)
    if len(text) <= 200 or not isinstance(value, dict) or "anyOf" in value:
        return text
    members = [f"{indent}  {json.dumps(key)}: {folded(member, indent + '  ')}" for key, member in value.items()]
    return "{\n" + ",\n".join(members) + f"\n{indent}}}"


def values_schema(berth: str) -> str:
    """The chart's schema with new `definitions`, which are its last member."""
    by_hand, key, _ = (CHART / "values.schema.json").read_text().partition('\n  "definitions": ')
    comment = "Written by Scripts/generate/generate_reference.py. Do not edit."
    definitions = {"configuration": {"$comment": comment} | configuration_schema(berth)}
    return by_hand + key + folded(definitions, "  ") + "\n}\n"


def page(blocks: list[str]) -> str:
    return "\n\n".join(["<!-- Written by Scripts/generate/generate_reference.py. Do not edit. -->", *blocks]) + "\n"


def main() -> int:
    parser = argparse.ArgumentParser(description="Writes the reference of the commands and of the chart's values.")
    parser.add_argument("--check", action="store_true", help="only compare")
    parser.add_argument("berth", help="the built program")
    arguments = parser.parse_args()
    is_stale = False
    files = {
        REFERENCE / "commands.md": page(commands_page(arguments.berth)),
        REFERENCE / "chart-values.md": page(chart_page()),
        CHART / "values.schema.json": values_schema(arguments.berth),
    }
    for file, text in files.items():
        name = file.name
        if not arguments.check:
            file.write_text(text)
        elif (found := file.read_text()) != text:
            is_stale = True
            sys.stderr.writelines(
                difflib.unified_diff(found.splitlines(True), text.splitlines(True), name, "expected", n=0)
            )
            print(f"{name} is out of date: run {sys.argv[0]} {arguments.berth}", file=sys.stderr)
    return 1 if is_stale else 0


if __name__ == "__main__":
    sys.exit(main())
