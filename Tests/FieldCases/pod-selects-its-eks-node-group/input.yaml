apiVersion: apps/v1
kind: Deployment
metadata: {name: chat, namespace: ml}
spec:
  replicas: 1
  selector: {matchLabels: {app: chat}}
  template:
    metadata: {labels: {app: chat}}
    spec:
      nodeSelector: {eks.amazonaws.com/nodegroup: l4-b}
      containers: [{name: main, image: app, resources: {limits: {nvidia.com/gpu: 1}}}]
