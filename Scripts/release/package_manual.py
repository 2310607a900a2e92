"""The manual as the packages have it. Its files keep their paths, so its links and commands work as in a clone."""

import shutil
import sys
from pathlib import Path

from lint_links import ROOT, links

# With the files that the guides' commands read.
CONTENTS = ("README.md", "LICENSE", "docs", "examples", "manifests", "charts/berth")
# Whatever else lies in these folders, such as a key that a guide has generated, stays out of the packages.
SUFFIXES = {".md", ".png", ".svg", ".json", ".gz", ".yaml", ".csv", ".py", ".sh", ".txt", ".tpl"}


def manual_files() -> set[Path]:
    """`CONTENTS`, and all that their links lead to."""
    found: set[Path] = set()
    waiting = [ROOT / name for name in CONTENTS]
    while waiting:
        path = waiting.pop()
        if not path.exists():
            sys.exit(f"package: the manual needs {path}, which is missing")
        if path.is_dir():
            waiting += [file for file in path.rglob("*") if file.is_file() and file.suffix in SUFFIXES]
        elif path not in found:
            found.add(path)
            waiting += [target for _, target, _ in links(path)] if path.suffix == ".md" else []
    return found


def lay_out_manual(folder: Path) -> None:
    for file in manual_files():
        target = folder / file.relative_to(ROOT)
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(file, target)
