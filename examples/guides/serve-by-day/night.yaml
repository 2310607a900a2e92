# Research has borrowed every GPU overnight, for docs/guides/serve-by-day.md. Only gpu-2 has the model server's image.
apiVersion: berth.dev/v1alpha1
kind: Snapshot
metadata: {name: berth}
time: "2026-11-02T07:00:00Z"
configuration:
  apiVersion: berth.dev/v1alpha1
  kind: BerthConfiguration
  queue: {guarantees: {serving: 16, research: 8}}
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
  images: [{names: ["registry.invalid/chat:1"], sizeBytes: 140000000000}]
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
  name: train-1
  namespace: research
  creationTimestamp: "2026-11-02T01:00:00Z"
  annotations: {berth.dev/checkpoint-every: 30m}
  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: train-1, uid: train-1, controller: true}]
spec:
  schedulerName: berth
  nodeName: gpu-1
  containers: [{name: main, image: registry.invalid/trainer:1, resources: {limits: {nvidia.com/gpu: 8}}}]
status: {phase: Running, startTime: "2026-11-02T01:00:00Z"}
---
apiVersion: v1
kind: Pod
metadata:
  name: train-2
  namespace: research
  creationTimestamp: "2026-11-02T01:00:00Z"
  annotations: {berth.dev/checkpoint-every: 30m}
  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: train-2, uid: train-2, controller: true}]
spec:
  schedulerName: berth
  nodeName: gpu-2
  containers: [{name: main, image: registry.invalid/trainer:1, resources: {limits: {nvidia.com/gpu: 8}}}]
status: {phase: Running, startTime: "2026-11-02T01:00:00Z"}
---
apiVersion: v1
kind: Pod
metadata:
  name: train-3
  namespace: research
  creationTimestamp: "2026-11-02T01:00:00Z"
  annotations: {berth.dev/checkpoint-every: 30m}
  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: train-3, uid: train-3, controller: true}]
spec:
  schedulerName: berth
  nodeName: gpu-3
  containers: [{name: main, image: registry.invalid/trainer:1, resources: {limits: {nvidia.com/gpu: 8}}}]
status: {phase: Running, startTime: "2026-11-02T01:00:00Z"}
