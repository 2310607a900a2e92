"""What scripts share: API objects, calls, processes, and clusters with running workloads.

Importing the package also makes the modules in `e2e/harness` importable, such as `real_plane`.
"""
import pathlib
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "e2e/harness"))
