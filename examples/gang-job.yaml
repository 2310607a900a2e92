# A gang of 2 pods with 8 GPUs each. The gate holds them until Berth has found nodes for both.
apiVersion: batch/v1
kind: Job
metadata: {name: train}
spec:
  completionMode: Indexed
  completions: 2
  parallelism: 2
  # Each member may be evicted or fail 10 times, and is first replaced after 10 seconds. There is no podFailurePolicy:
  # with one, a pod on a dead node would get no successor. See docs/guides/when-a-node-breaks.md.
  backoffLimitPerIndex: 10
  maxFailedIndexes: 0
  template:
    spec:
      restartPolicy: Never
      schedulingGates: [{name: berth.dev/placement}]
      tolerations: [{key: nvidia.com/gpu, operator: Exists, effect: NoSchedule}]
      containers:
      - name: pytorch
        image: registry.k8s.io/pause:3.10
        resources:
          limits: {cpu: "8", memory: 64Gi, nvidia.com/gpu: 8}
