"""Where the files are."""

import pathlib

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parent.parent
# What prepare.sh unpacks. It stays between runs.
TOOLS = ROOT / ".build-nodes"
