# One node, half of it free, and three waiting jobs, for docs/reference/queue.md.
apiVersion: berth.dev/v1alpha1
kind: Snapshot
metadata: {name: berth}
time: "2026-11-02T10:00:00Z"
configuration:
  apiVersion: berth.dev/v1alpha1
  kind: BerthConfiguration
---
apiVersion: v1
kind: Node
metadata: {name: gpu-1}
status:
  allocatable: {cpu: 96, memory: 1Ti, pods: 110, nvidia.com/gpu: 8}
---
apiVersion: v1
kind: Pod
metadata:
  name: running
  namespace: vision
  creationTimestamp: "2026-11-02T07:00:00Z"
  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: running, uid: running, controller: true}]
spec:
  schedulerName: berth
  nodeName: gpu-1
  containers: [{name: main, image: registry.invalid/trainer:1, resources: {limits: {nvidia.com/gpu: 4}}}]
status: {phase: Running, startTime: "2026-11-02T07:00:00Z"}
---
apiVersion: v1
kind: Pod
metadata:
  name: large
  namespace: audio
  creationTimestamp: "2026-11-02T09:00:00Z"
  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: large, uid: large, controller: true}]
spec:
  schedulerName: berth
  containers: [{name: main, image: registry.invalid/trainer:1, resources: {limits: {nvidia.com/gpu: 8}}}]
---
apiVersion: v1
kind: Pod
metadata:
  name: older
  namespace: vision
  creationTimestamp: "2026-11-02T09:10:00Z"
  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: older, uid: older, controller: true}]
spec:
  schedulerName: berth
  containers: [{name: main, image: registry.invalid/trainer:1, resources: {limits: {nvidia.com/gpu: 4}}}]
---
apiVersion: v1
kind: Pod
metadata:
  name: newer
  namespace: speech
  creationTimestamp: "2026-11-02T09:40:00Z"
  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: newer, uid: newer, controller: true}]
spec:
  schedulerName: berth
  containers: [{name: main, image: registry.invalid/trainer:1, resources: {limits: {nvidia.com/gpu: 4}}}]
