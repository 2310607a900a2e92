{apiVersion: v1, kind: Node, metadata: {name: n0}, status: {allocatable: {cpu: 96, memory: 1000Gi, pods: 110, nvidia.com/gpu: 8}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: 96, memory: 1000Gi, pods: 110, nvidia.com/gpu: 8}}}
---
{apiVersion: v1, kind: Pod,
  metadata: {namespace: a, name: train, uid: train, labels: {app: train}, creationTimestamp: "2026-01-01T10:00:00Z", annotations: {berth.dev/checkpoint-every: 10m},
    ownerReferences: [{apiVersion: example.com/v1, kind: Run, name: train, uid: train-owner, controller: true}]},
  spec: {schedulerName: berth, nodeName: n0, containers: [{name: main, image: none, resources: {limits: {nvidia.com/gpu: 8}}}]},
  status: {phase: Running, startTime: "2026-01-01T10:00:00Z", conditions: [{type: Ready, status: "True", lastTransitionTime: "2026-01-01T11:00:00Z"}]}}
