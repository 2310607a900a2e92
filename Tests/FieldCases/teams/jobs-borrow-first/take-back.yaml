{apiVersion: v1, kind: Pod,
  metadata: {namespace: a, name: chat-0, uid: chat-0, creationTimestamp: "2026-01-01T10:00:00Z", annotations: {},
    ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: chat, uid: chat-owner, controller: true}]},
  spec: {schedulerName: berth, nodeName: n1, containers: [{name: main, image: none, resources: {limits: {nvidia.com/gpu: 4}}}]},
  status: {phase: Running, startTime: "2026-01-01T10:00:00Z", conditions: [{type: Ready, status: "True", lastTransitionTime: "2026-01-01T11:00:00Z"}]}}
---
{apiVersion: v1, kind: Pod,
  metadata: {namespace: a, name: chat-1, uid: chat-1, creationTimestamp: "2026-01-01T10:00:00Z", annotations: {},
    ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: chat, uid: chat-owner, controller: true}]},
  spec: {schedulerName: berth, nodeName: n1, containers: [{name: main, image: none, resources: {limits: {nvidia.com/gpu: 4}}}]},
  status: {phase: Running, startTime: "2026-01-01T10:00:00Z", conditions: [{type: Ready, status: "True", lastTransitionTime: "2026-01-01T11:00:00Z"}]}}
---
{apiVersion: v1, kind: Pod,
  metadata: {namespace: b, name: next, uid: next, creationTimestamp: "2026-01-01T10:00:00Z", annotations: {}},
  spec: {schedulerName: berth, containers: [{name: main, image: none, resources: {limits: {nvidia.com/gpu: 4}}}]},
  status: {phase: Pending}}
