# Three running pods whose stops cost more or less, and an urgent one, for docs/reference/evictions.md and preemption.md.
apiVersion: berth.dev/v1alpha1
kind: Snapshot
metadata: {name: berth}
time: "2026-11-02T10:00:00Z"
configuration:
  apiVersion: berth.dev/v1alpha1
  kind: BerthConfiguration
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: urgent}
value: 1000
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
  name: saves
  namespace: ml
  creationTimestamp: "2026-11-02T06:00:00Z"
  annotations: {berth.dev/checkpoint-every: 30m}
  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: saves, uid: saves, controller: true}]
spec:
  schedulerName: berth
  nodeName: gpu-1
  containers: [{name: main, image: registry.invalid/trainer:1, resources: {limits: {nvidia.com/gpu: 8}}}]
status: {phase: Running, startTime: "2026-11-02T06:00:00Z"}
---
apiVersion: v1
kind: Pod
metadata:
  name: never-saves
  namespace: ml
  creationTimestamp: "2026-11-02T07:00:00Z"
  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: never-saves, uid: never-saves, controller: true}]
spec:
  schedulerName: berth
  nodeName: gpu-2
  containers: [{name: main, image: registry.invalid/trainer:1, resources: {limits: {nvidia.com/gpu: 8}}}]
status: {phase: Running, startTime: "2026-11-02T07:00:00Z"}
---
apiVersion: v1
kind: Pod
metadata:
  name: bare
  namespace: ml
  creationTimestamp: "2026-11-02T09:00:00Z"
spec:
  schedulerName: berth
  nodeName: gpu-3
  containers: [{name: main, image: registry.invalid/trainer:1, resources: {limits: {nvidia.com/gpu: 8}}}]
status: {phase: Running, startTime: "2026-11-02T09:00:00Z"}
---
apiVersion: v1
kind: Pod
metadata:
  name: urgent
  namespace: ml
  creationTimestamp: "2026-11-02T09:59:00Z"
  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: urgent, uid: urgent, controller: true}]
spec:
  schedulerName: berth
  priorityClassName: urgent
  containers: [{name: main, image: registry.invalid/trainer:1, resources: {limits: {nvidia.com/gpu: 8}}}]
