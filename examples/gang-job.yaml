# A gang of 2 pods with 8 GPUs each. The gate holds them until Berth has found nodes for both.
apiVersion: batch/v1
kind: Job
metadata: {name: train}
spec:
  completionMode: Indexed
  completions: 2
  parallelism: 2
  # Each index is counted on its own: a pod that is evicted is replaced after 10 seconds, not after up to 10 minutes.
  backoffLimitPerIndex: 3
  maxFailedIndexes: 0
  # Evictions are no failures.
  podFailurePolicy:
    rules:
    - action: Ignore
      onPodConditions: [{type: DisruptionTarget}]
  template:
    spec:
      restartPolicy: Never
      schedulingGates: [{name: berth.dev/placement}]
      tolerations: [{key: nvidia.com/gpu, operator: Exists, effect: NoSchedule}]
      containers:
      - name: pytorch
        image: registry.invalid/trainer:1
        resources:
          limits: {cpu: "8", memory: 64Gi, nvidia.com/gpu: 8}
