# Four replicas with one GPU each, for docs/guides/pack-gpus.md.
apiVersion: apps/v1
kind: Deployment
metadata: {name: chat}
spec:
  replicas: 4
  selector: {matchLabels: {app: chat}}
  template:
    metadata:
      labels: {app: chat}
    spec:
      tolerations: [{key: nvidia.com/gpu, operator: Exists}]
      containers:
      - name: model
        image: registry.k8s.io/pause:3.10
        resources: {limits: {cpu: 4, memory: 16Gi, nvidia.com/gpu: 1}}
