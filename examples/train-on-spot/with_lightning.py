"""Trains a small model with Lightning on CPUs, saves on Berth's notice, and resumes. job.yaml runs it with torchrun."""

import os
import pathlib
import sys
import time

import lightning
import torch
from notice import Notice

CHECKPOINT = pathlib.Path(os.environ.get("CHECKPOINTS", "/checkpoints")) / "last.ckpt"
STEP_COUNT = int(os.environ.get("STEPS", 18000))
STEPS_PER_CHECKPOINT, STEPS_PER_REPORT = 3000, 10
# The model is tiny. With this pause in each step, the training takes about an hour.
PAUSE_SECONDS = 0.2


class Model(lightning.LightningModule):
    def __init__(self) -> None:
        super().__init__()
        self.layer = torch.nn.Linear(16, 1)

    def on_train_start(self) -> None:
        print(f"rank {self.global_rank} of {self.trainer.world_size} starts after step {self.global_step}", flush=True)

    def training_step(self, inputs: torch.Tensor) -> torch.Tensor:
        time.sleep(PAUSE_SECONDS)
        return torch.nn.functional.mse_loss(self.layer(inputs), inputs.sin().mean(dim=1, keepdim=True))

    def on_train_batch_end(self, outputs: dict[str, torch.Tensor], *_: object) -> None:
        if self.global_step % STEPS_PER_REPORT == 0:
            self.print(f"step {self.global_step}: loss {outputs['loss'].item():.8f}", flush=True)

    def configure_optimizers(self) -> torch.optim.Optimizer:
        return torch.optim.SGD(self.parameters(), lr=0.01, momentum=0.9)


class Checkpoints(lightning.Callback):
    def __init__(self) -> None:
        self.notice = Notice()

    def on_train_batch_end(self, trainer: lightning.Trainer, *_: object) -> None:
        if self.notice.is_new() or trainer.global_step % STEPS_PER_CHECKPOINT == 0:
            partial = CHECKPOINT.with_suffix(".partial")
            # Every rank must call this, or the job hangs.
            trainer.save_checkpoint(partial)
            if trainer.is_global_zero:
                partial.replace(CHECKPOINT)
                print(f"checkpoint at step {trainer.global_step}", flush=True)


def main() -> None:
    lightning.seed_everything(1)
    loader = torch.utils.data.DataLoader(torch.randn(64000, 16), batch_size=32)
    ranks_per_node = int(os.environ["LOCAL_WORLD_SIZE"])
    trainer = lightning.Trainer(
        accelerator="cpu", strategy="ddp", devices=ranks_per_node,
        num_nodes=int(os.environ["WORLD_SIZE"]) // ranks_per_node, max_steps=STEP_COUNT, callbacks=[Checkpoints()],
        enable_checkpointing=False, logger=False, enable_progress_bar=False, enable_model_summary=False)
    try:
        trainer.fit(Model(), loader, ckpt_path=CHECKPOINT if CHECKPOINT.exists() else None)
    except lightning.pytorch.utilities.exceptions.SIGTERMException:
        # Lightning would exit with 0, and Kubernetes would take the training for complete.
        sys.exit(143)


if __name__ == "__main__":
    main()
