# A gang of four that can continue with two, for docs/guides/preempt.md.
apiVersion: batch/v1
kind: Job
metadata: {name: sweep}
spec:
  completionMode: Indexed
  completions: 4
  parallelism: 4
  backoffLimitPerIndex: 10
  maxFailedIndexes: 0
  template:
    metadata:
      annotations:
        berth.dev/min-member: "2"
    spec:
      restartPolicy: Never
      schedulingGates: [{name: berth.dev/placement}]
      tolerations: [{key: nvidia.com/gpu, operator: Exists}]
      containers:
      - name: train
        image: registry.k8s.io/pause:3.10
        resources: {limits: {nvidia.com/gpu: 8}}
