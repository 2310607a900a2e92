# One training pod that wants a whole 8 x A100 machine, in a cluster that has none.
apiVersion: batch/v1
kind: Job
metadata: {name: finetune, namespace: ml}
spec:
  # An eviction is no failure.
  podFailurePolicy:
    rules:
    - action: Ignore
      onPodConditions: [{type: DisruptionTarget}]
  template:
    metadata:
      annotations: {berth.dev/checkpoint-every: 30m}
    spec:
      restartPolicy: Never
      containers:
      - name: pytorch
        image: registry.invalid/trainer:1
        resources:
          requests: {cpu: "80", memory: 900Gi}
          limits: {nvidia.com/gpu: 8}
