#!/usr/bin/env python3
"""Checks that the prose of the manual stays within its limit, and prints the number of its words.

Prose is the text of all pages under docs/, with headings and tables. Code blocks are not prose, so manifests, commands
and sample outputs cost nothing. Neither does markup, such as the bars of a table.
"""

import pathlib
import re
import sys

from lint_links import ROOT, prose

WORD_LIMIT = 58_000


def word_count(page: pathlib.Path) -> int:
    count, is_in_paragraph = 0, False
    for _, line in prose(page):
        # An indented line is code, unless it continues a paragraph or an item of a list.
        is_in_paragraph = bool(line.strip()) and (is_in_paragraph or not line.startswith("    "))
        if is_in_paragraph:
            count += sum(1 for word in line.split() if re.search(r"\w", word))
    return count


def main() -> int:
    total = sum(word_count(page) for page in (ROOT / "docs").rglob("*.md"))
    is_too_long = total > WORD_LIMIT
    print(f"the manual has {total:,} of at most {WORD_LIMIT:,} words", file=sys.stderr if is_too_long else sys.stdout)
    return 1 if is_too_long else 0


if __name__ == "__main__":
    sys.exit(main())
