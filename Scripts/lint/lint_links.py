#!/usr/bin/env python3
"""Checks that every reference to a page of the manual leads somewhere.

- Relative links in Markdown files name a file or folder, and an existing heading.
- Paths that begin with `docs/` or `examples/` exist, in any file: help texts, comments, charts and the pages' commands.
- A code block whose first line is a comment with the path of an example is a part of that file, apart from indentation.
- Every page under docs/ is listed in docs/README.md.
"""

import pathlib
import re
import subprocess
import sys
from collections.abc import Iterator

ROOT = pathlib.Path(__file__).resolve().parents[2]
INDEX = ROOT / "docs" / "README.md"
LINK = re.compile(r"\]\((?![a-z]+:)([^)\s]*)\)")
PATH = re.compile(r"(?<![\w/.:-])(?:docs|examples)/[\w/-]+\.(?:md|json|png|yaml|csv)(?:\.gz)?\b")
QUOTE = re.compile(r"^```\w+\n# (examples/\S+)\n(.*?)^```", re.MULTILINE | re.DOTALL)


def prose(page: pathlib.Path) -> Iterator[tuple[int, str]]:
    """The lines outside fenced code, with their numbers."""
    is_fenced = False
    for number, line in enumerate(page.read_text().splitlines(), 1):
        if line.lstrip().startswith("```"):
            is_fenced = not is_fenced
        elif not is_fenced:
            yield number, line


def anchors(page: pathlib.Path) -> set[str]:
    """The anchors that GitHub gives the headings. A repeated heading gets a number."""
    found: set[str] = set()
    for _, line in prose(page):
        if heading := re.match(r"#+ (.*)", line):
            name = re.sub(r"[^\w -]", "", heading[1].lower()).replace(" ", "-")
            anchor, count = name, 0
            while anchor in found:
                count += 1
                anchor = f"{name}-{count}"
            found.add(anchor)
    return found


def links(page: pathlib.Path) -> Iterator[tuple[int, pathlib.Path, str]]:
    """The line, file and anchor of each relative link."""
    for number, line in prose(page):
        for link in LINK.findall(line):
            path, _, anchor = link.partition("#")
            yield number, (page.parent / path).resolve() if path else page, anchor


def outdated_quotes(page: pathlib.Path) -> Iterator[str]:
    """The examples that no longer have the lines that the page quotes."""
    for path, quote in QUOTE.findall(page.read_text()):
        example = (ROOT / path).read_text() if (ROOT / path).exists() else ""
        if " ".join(quote.split()) not in " ".join(example.split()):
            yield path


def problems(file: pathlib.Path) -> Iterator[str]:
    name = file.relative_to(ROOT)
    if file.suffix == ".md":
        yield from (f"{name}: the quoted lines differ from {path}" for path in outdated_quotes(file))
        for number, target, anchor in links(file):
            if target == file and not anchor:
                yield f"{name}:{number}: link to the page itself"
            elif not target.exists():
                yield f"{name}:{number}: link to a missing file: {target.name}"
            elif anchor and target.suffix == ".md" and anchor not in anchors(target):
                yield f"{name}:{number}: {target.name} has no heading #{anchor}"
    for number, line in enumerate(file.read_text(errors="replace").splitlines(), 1):
        if "docs/" in line or "examples/" in line:
            yield from (
                f"{name}:{number}: no such file: {path}" for path in PATH.findall(line) if not (ROOT / path).exists()
            )


def main() -> int:
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    names = subprocess.run(command, cwd=ROOT, check=True, capture_output=True, text=True).stdout.split("\0")
    files = [ROOT / name for name in names if (ROOT / name).is_file()]
    found = [problem for file in files for problem in problems(file)]
    listed = {INDEX} | {target for _, target, _ in links(INDEX)}
    for page in sorted(set(INDEX.parent.rglob("*.md")) - listed):
        found.append(f"{page.relative_to(ROOT)}: not listed in docs/README.md")
    for problem in found:
        print(problem, file=sys.stderr)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
