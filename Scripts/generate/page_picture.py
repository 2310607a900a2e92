#!/usr/bin/env python3
"""Takes the README's picture of the page: a controller on a fake cluster, while a spot node is reclaimed.

usage: page_picture.py BERTH PICTURE.png

`fake-apiserver` must be in the folder of BERTH.
"""
import contextlib
import pathlib
import sys
import tempfile

sys.path.extend(str(pathlib.Path(__file__).resolve().parents[2] / name) for name in ["e2e/fake", "e2e/harness"])
from browser import Browser
from page_scene import SpotScene


def main() -> None:
    binaries, picture = pathlib.Path(sys.argv[1]).resolve().parent, pathlib.Path(sys.argv[2])
    with contextlib.ExitStack() as stack:
        scene = SpotScene(binaries, pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory())))
        stack.callback(scene.stop)
        browser = stack.enter_context(contextlib.closing(Browser(1440, 600)))
        nodes = scene.train(6)
        browser.open(scene.pages)
        scene.reclaim(nodes[1])
        browser.wait_for("the replacement", "document.getElementById('views').innerText.includes('7 nodes on spot')")
        browser.open(scene.pages)
        browser.value("document.getElementById('by-team').click()")
        browser.screenshot(picture)


main()
