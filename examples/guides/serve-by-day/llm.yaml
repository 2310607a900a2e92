# Prefill and decode in one rack, for docs/guides/serve-by-day.md.
apiVersion: apps/v1
kind: Deployment
metadata: {name: prefill, namespace: serving}
spec:
  replicas: 1
  selector: {matchLabels: {app: prefill}}
  template:
    metadata:
      labels: {app: prefill}
      annotations:
        berth.dev/pod-group: llm/prefill
        berth.dev/min-member: "1"
        berth.dev/topology-required: rack
    spec:
      schedulingGates: [{name: berth.dev/placement}]
      containers:
      - name: model
        image: registry.invalid/llm:1
        readinessProbe: {httpGet: {path: /health, port: 8000}}
        resources: {limits: {nvidia.com/gpu: 8}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: decode, namespace: serving}
spec:
  replicas: 3
  selector: {matchLabels: {app: decode}}
  template:
    metadata:
      labels: {app: decode}
      annotations:
        berth.dev/pod-group: llm/decode
        berth.dev/min-member: "1"
        berth.dev/topology-required: rack
    spec:
      schedulingGates: [{name: berth.dev/placement}]
      containers:
      - name: model
        image: registry.invalid/llm:1
        readinessProbe: {httpGet: {path: /health, port: 8000}}
        resources: {limits: {nvidia.com/gpu: 8}}
