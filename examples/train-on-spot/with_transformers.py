"""Trains a small model with the Hugging Face Trainer on CPUs, saves on Berth's notice, and resumes.

job.yaml runs it with torchrun. Leave enable_jit_checkpoint off: with it, the Trainer exits with 0 on SIGTERM.
"""

import os
import pathlib
import time

import torch
from notice import Notice
from transformers import Trainer, TrainerCallback, TrainerControl, TrainerState, TrainingArguments, set_seed

FOLDER = pathlib.Path(os.environ.get("CHECKPOINTS", "/checkpoints"))
STEP_COUNT = int(os.environ.get("STEPS", 18000))
STEPS_PER_CHECKPOINT, STEPS_PER_REPORT = 3000, 10
# The model is tiny. With this pause in each step, the training takes about an hour.
PAUSE_SECONDS = 0.2


class Model(torch.nn.Module):
    def __init__(self) -> None:
        super().__init__()
        self.layer = torch.nn.Linear(16, 1)

    def forward(self, inputs: torch.Tensor) -> dict[str, torch.Tensor]:
        time.sleep(PAUSE_SECONDS)
        return {"loss": torch.nn.functional.mse_loss(self.layer(inputs), inputs.sin().mean(dim=1, keepdim=True))}


class Progress(TrainerCallback):
    def on_train_begin(
        self, args: TrainingArguments, state: TrainerState, control: TrainerControl, **_: object
    ) -> None:
        print(f"rank {args.process_index} of {args.world_size} starts after step {state.global_step}", flush=True)

    def on_log(self, args: TrainingArguments, state: TrainerState, control: TrainerControl, **_: object) -> None:
        if state.is_world_process_zero and "loss" in state.log_history[-1]:
            print(f"step {state.global_step}: loss {state.log_history[-1]['loss']:.8f}", flush=True)


class Checkpoints(TrainerCallback):
    def __init__(self) -> None:
        self.notice = Notice()

    def on_step_end(self, args: TrainingArguments, state: TrainerState, control: TrainerControl, **_: object) -> None:
        control.should_save |= self.notice.is_new()

    def on_save(self, args: TrainingArguments, state: TrainerState, control: TrainerControl, **_: object) -> None:
        # An eviction can leave half of a checkpoint, so mark it once all ranks have written their files.
        if torch.distributed.is_initialized():
            torch.distributed.barrier()
        if state.is_world_process_zero:
            (FOLDER / f"checkpoint-{state.global_step}" / "complete").touch()
            print(f"checkpoint at step {state.global_step}", flush=True)


def last_checkpoint() -> str | None:
    steps = [int(mark.parent.name.removeprefix("checkpoint-")) for mark in FOLDER.glob("checkpoint-*/complete")]
    return str(FOLDER / f"checkpoint-{max(steps)}") if steps else None


def main() -> None:
    set_seed(1)
    data = [{"inputs": row} for row in torch.randn(6400, 16)]
    arguments = TrainingArguments(
        str(FOLDER), use_cpu=True, ddp_backend="gloo", max_steps=STEP_COUNT, save_steps=STEPS_PER_CHECKPOINT,
        logging_steps=STEPS_PER_REPORT, report_to="none", disable_tqdm=True)
    trainer = Trainer(Model(), arguments, train_dataset=data, callbacks=[Progress(), Checkpoints()])
    trainer.train(resume_from_checkpoint=last_checkpoint())
    trainer.accelerator.end_training()


if __name__ == "__main__":
    main()
