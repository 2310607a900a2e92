# A gang that states its run time, for docs/guides/when-will-it-start.md.
apiVersion: batch/v1
kind: Job
metadata: {name: finetune}
spec:
  completionMode: Indexed
  completions: 4
  parallelism: 4
  backoffLimitPerIndex: 10
  maxFailedIndexes: 0
  template:
    metadata:
      annotations:
        berth.dev/run-time: 6h
    spec:
      restartPolicy: Never
      schedulingGates: [{name: berth.dev/placement}]
      tolerations: [{key: nvidia.com/gpu, operator: Exists}]
      containers:
      - name: train
        image: registry.k8s.io/pause:3.10
        resources: {limits: {nvidia.com/gpu: 8}}
