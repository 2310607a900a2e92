"""The names of Berth's interface that the plays rely on."""

GATE = "berth.dev/placement"
RACK = "topology.kubernetes.io/rack"
SERVICE_NAME = "kubernetes.io/service-name"

# Annotations of pods.
POD_GROUP = "berth.dev/pod-group"
MIN_MEMBER = "berth.dev/min-member"
GPU_MEMORY = "berth.dev/gpu-memory-mib"
PINNED_NODE = "berth.dev/pinned-node"
CHECKPOINT_BY = "berth.dev/checkpoint-by"

# Conditions of pods.
PLACED = "berth.dev/Placed"
WORKING = "berth.dev/Working"

# Reasons of events and conditions.
KUBELET_REFUSED_POD = "KubeletRefusedPod"
PLACEMENT_REFUSED = "PlacementRefused"
IDLE_GPUS = "IdleGPUs"

# The state in `berth explain node/NAME`.
FAULTY = "Faulty"

IDLE_GPUS_METRIC = "berth_idle_held_gpus"
# How long a pod has had its node when Berth reports that it does no work.
IDLE_AFTER_SECONDS = 120
# The Helm value for `health.startTimeoutSeconds` of berth.yaml.
START_TIMEOUT = "configuration.health.startTimeoutSeconds"
# The Helm value for `queue.moves`.
MOVES = "configuration.queue.moves"
