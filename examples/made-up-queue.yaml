# A made-up queue for `berth queue`: one full node, and two pods that wait for it. All pods state their longest run time.
# As in a file of `berth snapshot`, the first object sets the time of the plan.
apiVersion: berth.dev/v1alpha1
kind: Snapshot
metadata: {name: berth}
time: "2026-11-02T10:00:00Z"
configuration: {apiVersion: berth.dev/v1alpha1, kind: BerthConfiguration}
---
apiVersion: v1
kind: Node
metadata: {name: gpu-1}
status:
  allocatable: {cpu: 96, memory: 1Ti, pods: 110, nvidia.com/gpu: 8}
---
apiVersion: v1
kind: Pod
metadata: {name: pretrain, namespace: llm, creationTimestamp: "2026-11-02T07:00:00Z"}
spec:
  nodeName: gpu-1
  activeDeadlineSeconds: 14400
  containers: [{name: main, image: registry.invalid/trainer:1, resources: {limits: {nvidia.com/gpu: 8}}}]
status: {phase: Running, startTime: "2026-11-02T07:00:00Z"}
---
apiVersion: v1
kind: Pod
metadata: {name: finetune, namespace: vision, creationTimestamp: "2026-11-02T09:20:00Z"}
spec:
  schedulingGates: [{name: berth.dev/placement}]
  activeDeadlineSeconds: 7200
  containers: [{name: main, image: registry.invalid/trainer:1, resources: {limits: {nvidia.com/gpu: 4}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: evaluate, namespace: speech, creationTimestamp: "2026-11-02T09:45:00Z"}
spec:
  schedulingGates: [{name: berth.dev/placement}]
  activeDeadlineSeconds: 1800
  containers: [{name: main, image: registry.invalid/trainer:1, resources: {limits: {nvidia.com/gpu: 4}}}]
