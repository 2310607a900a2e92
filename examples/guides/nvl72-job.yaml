# A gang in one NVLink clique, for docs/guides/train-on-nvl72.md.
apiVersion: batch/v1
kind: Job
metadata: {name: train}
spec:
  completionMode: Indexed
  completions: 16
  parallelism: 16
  backoffLimitPerIndex: 10
  maxFailedIndexes: 0
  template:
    metadata:
      annotations:
        berth.dev/topology-required: nvlink
    spec:
      restartPolicy: Never
      schedulingGates: [{name: berth.dev/placement}]
      tolerations: [{key: nvidia.com/gpu, operator: Exists}]
      containers:
      - name: train
        image: registry.k8s.io/pause:3.10
        resources: {limits: {nvidia.com/gpu: 4}}
