"""Watches for Berth's checkpoint notice. Copy this file beside your training script."""

import os
import pathlib

import torch.distributed

# A downwardAPI volume writes one line for each annotation of the pod: key="value".
ANNOTATIONS = pathlib.Path(os.environ.get("ANNOTATIONS", "/etc/podinfo/annotations"))


class Notice:
    def __init__(self) -> None:
        self.deadline: str | None = None

    def is_new(self) -> bool:
        """True once for each notice. Every rank must call this at the same step, and gets the same answer."""
        # The pods see a notice at different times, so all ranks use what rank 0 has read.
        values = [read_deadline()]
        if torch.distributed.is_initialized():
            torch.distributed.broadcast_object_list(values, src=0)
        # The annotation may stay after an interruption, so only a change of its value is a notice.
        previous, self.deadline = self.deadline, values[0]
        return self.deadline not in (None, previous)


def read_deadline() -> str | None:
    """A time, "unknown", or None without a notice."""
    for line in ANNOTATIONS.read_text().splitlines():
        key, _, value = line.partition("=")
        if key == "berth.dev/checkpoint-by":
            return value.strip('"')
    return None
