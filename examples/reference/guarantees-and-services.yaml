# A team's replica has a lower priority than its jobs, and borrows, for docs/reference/queue.md.
apiVersion: berth.dev/v1alpha1
kind: Snapshot
metadata: {name: berth}
time: "2026-11-02T10:00:00Z"
configuration:
  apiVersion: berth.dev/v1alpha1
  kind: BerthConfiguration
  queue: {guarantees: {vision: 16, speech: 8}}
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: low}
value: -10
---
apiVersion: v1
kind: Node
metadata: {name: gpu-1}
status:
  allocatable: {cpu: 96, memory: 1Ti, pods: 110, nvidia.com/gpu: 8}
---
apiVersion: v1
kind: Node
metadata: {name: gpu-2}
status:
  allocatable: {cpu: 96, memory: 1Ti, pods: 110, nvidia.com/gpu: 8}
---
apiVersion: v1
kind: Node
metadata: {name: gpu-3}
status:
  allocatable: {cpu: 96, memory: 1Ti, pods: 110, nvidia.com/gpu: 8}
---
apiVersion: v1
kind: Pod
metadata:
  name: rollout-0
  namespace: vision
  creationTimestamp: "2026-11-02T07:00:00Z"
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: rollout, uid: rollout, controller: true}]
spec:
  schedulerName: berth
  nodeName: gpu-1
  priorityClassName: low
  containers: [{name: main, image: registry.invalid/trainer:1, resources: {limits: {nvidia.com/gpu: 8}}}]
status: {phase: Running, startTime: "2026-11-02T07:00:00Z"}
---
apiVersion: v1
kind: Pod
metadata:
  name: train-2
  namespace: vision
  creationTimestamp: "2026-11-02T08:00:00Z"
  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: train-2, uid: train-2, controller: true}]
spec:
  schedulerName: berth
  nodeName: gpu-2
  containers: [{name: main, image: registry.invalid/trainer:1, resources: {limits: {nvidia.com/gpu: 8}}}]
status: {phase: Running, startTime: "2026-11-02T08:00:00Z"}
---
apiVersion: v1
kind: Pod
metadata:
  name: train-3
  namespace: vision
  creationTimestamp: "2026-11-02T09:00:00Z"
  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: train-3, uid: train-3, controller: true}]
spec:
  schedulerName: berth
  nodeName: gpu-3
  containers: [{name: main, image: registry.invalid/trainer:1, resources: {limits: {nvidia.com/gpu: 8}}}]
status: {phase: Running, startTime: "2026-11-02T09:00:00Z"}
---
apiVersion: v1
kind: Pod
metadata:
  name: chat-0
  namespace: speech
  creationTimestamp: "2026-11-02T10:00:00Z"
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: chat, uid: chat, controller: true}]
spec:
  schedulerName: berth
  containers: [{name: main, image: registry.invalid/trainer:1, resources: {limits: {nvidia.com/gpu: 8}}}]
