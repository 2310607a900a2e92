"""Trains a small model with gloo on CPUs, and resumes from its last checkpoint. job.yaml runs it with torchrun.

All ranks have the same weights, so only rank 0 writes a checkpoint: at regular steps, and on Berth's notice.
"""

import datetime
import os
import pathlib
import time

import torch
import torch.distributed
from notice import Notice

CHECKPOINT = pathlib.Path(os.environ.get("CHECKPOINTS", "/checkpoints")) / "model.pt"
STEP_COUNT = int(os.environ.get("STEPS", 18000))
STEPS_PER_CHECKPOINT, STEPS_PER_REPORT = 3000, 10
# The model is tiny. With this pause in each step, the training takes about an hour.
PAUSE_SECONDS = 0.2


def write_checkpoint(model: torch.nn.Module, optimizer: torch.optim.Optimizer, step: int, cause: str) -> None:
    """Replaces the checkpoint in one step, so that an eviction cannot leave half of one."""
    partial = CHECKPOINT.with_suffix(".partial")
    with partial.open("wb") as file:
        torch.save({"model": model.state_dict(), "optimizer": optimizer.state_dict(), "step": step}, file)
        file.flush()
        os.fsync(file.fileno())
    partial.replace(CHECKPOINT)
    print(f"checkpoint at step {step}: {cause}", flush=True)


def read_checkpoint(model: torch.nn.Module, optimizer: torch.optim.Optimizer) -> int:
    """Returns the number of steps that are done."""
    if not CHECKPOINT.exists():
        return 0
    checkpoint = torch.load(CHECKPOINT)
    model.load_state_dict(checkpoint["model"])
    optimizer.load_state_dict(checkpoint["optimizer"])
    return int(checkpoint["step"])


def main() -> None:
    # A rank whose peer has vanished fails after this time, and the Job replaces its pod.
    torch.distributed.init_process_group("gloo", timeout=datetime.timedelta(minutes=2))
    rank, rank_count = torch.distributed.get_rank(), torch.distributed.get_world_size()
    model = torch.nn.Sequential(torch.nn.Linear(16, 64), torch.nn.Tanh(), torch.nn.Linear(64, 1))
    optimizer = torch.optim.SGD(model.parameters(), lr=0.01, momentum=0.9)
    done_count = read_checkpoint(model, optimizer)
    replicas = torch.nn.parallel.DistributedDataParallel(model)
    print(f"rank {rank} of {rank_count} starts after step {done_count}", flush=True)

    notice = Notice()
    for step in range(done_count + 1, STEP_COUNT + 1):
        # The data depend only on the step and the rank, so a resumed run repeats the steps that were lost.
        inputs = torch.randn(32, 16, generator=torch.Generator().manual_seed(step * rank_count + rank))
        loss = torch.nn.functional.mse_loss(replicas(inputs), inputs.sin().mean(dim=1, keepdim=True))
        optimizer.zero_grad()
        loss.backward()
        optimizer.step()
        time.sleep(PAUSE_SECONDS)
        is_notified = notice.is_new()
        if rank != 0:
            continue
        if step % STEPS_PER_REPORT == 0:
            print(f"step {step}: loss {loss.item():.8f}", flush=True)
        if is_notified:
            write_checkpoint(model, optimizer, step, f"checkpoint-by is {notice.deadline}")
        elif step % STEPS_PER_CHECKPOINT == 0:
            write_checkpoint(model, optimizer, step, "regular")
    torch.distributed.destroy_process_group()


if __name__ == "__main__":
    main()
