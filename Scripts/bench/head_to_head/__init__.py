"""The parts of bench_karpenter.py. All times are seconds of the run, which is `SPEED` times faster than life."""
import harness  # noqa: F401 (makes the modules in e2e/harness importable)

SPEED = 10
NAMESPACE = "gated"
