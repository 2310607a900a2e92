# A rack of one node and a rack of three, for docs/guides/serve-by-day.md.
apiVersion: v1
kind: Node
metadata: {name: a-1, labels: {topology.kubernetes.io/rack: a}}
status:
  allocatable: {cpu: 96, memory: 1Ti, pods: 110, nvidia.com/gpu: 8}
---
apiVersion: v1
kind: Node
metadata: {name: b-1, labels: {topology.kubernetes.io/rack: b}}
status:
  allocatable: {cpu: 96, memory: 1Ti, pods: 110, nvidia.com/gpu: 8}
---
apiVersion: v1
kind: Node
metadata: {name: b-2, labels: {topology.kubernetes.io/rack: b}}
status:
  allocatable: {cpu: 96, memory: 1Ti, pods: 110, nvidia.com/gpu: 8}
---
apiVersion: v1
kind: Node
metadata: {name: b-3, labels: {topology.kubernetes.io/rack: b}}
status:
  allocatable: {cpu: 96, memory: 1Ti, pods: 110, nvidia.com/gpu: 8}
