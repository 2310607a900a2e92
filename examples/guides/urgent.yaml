# A gang of high priority, for docs/guides/preempt.md.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: urgent}
value: 1000
---
apiVersion: batch/v1
kind: Job
metadata: {name: train}
spec:
  completionMode: Indexed
  completions: 2
  parallelism: 2
  backoffLimitPerIndex: 10
  maxFailedIndexes: 0
  template:
    spec:
      priorityClassName: urgent
      restartPolicy: Never
      schedulingGates: [{name: berth.dev/placement}]
      tolerations: [{key: nvidia.com/gpu, operator: Exists}]
      containers:
      - name: train
        image: registry.k8s.io/pause:3.10
        resources: {limits: {nvidia.com/gpu: 8}}
