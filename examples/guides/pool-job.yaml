# A gang that runs only on nodes of the pool trainers, for docs/guides/first-bought-node.md.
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
      nodeSelector: {berth.dev/pool: trainers}
      restartPolicy: Never
      schedulingGates: [{name: berth.dev/placement}]
      tolerations: [{key: nvidia.com/gpu, operator: Exists}]
      containers:
      - name: train
        image: registry.k8s.io/pause:3.10
        resources: {limits: {nvidia.com/gpu: 8}}
