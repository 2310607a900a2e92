# A model server with a priority and a disruption budget, for docs/guides/serve-by-day.md.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: serving}
value: 1000
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: chat, namespace: serving}
spec:
  replicas: 1
  selector: {matchLabels: {app: chat}}
  template:
    metadata:
      labels: {app: chat}
    spec:
      priorityClassName: serving
      schedulingGates: [{name: berth.dev/placement}]
      containers:
      - name: model
        image: registry.invalid/chat:1
        readinessProbe: {httpGet: {path: /health, port: 8000}}
        resources: {limits: {nvidia.com/gpu: 8}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: chat, namespace: serving}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: chat}}
