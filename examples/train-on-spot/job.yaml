# A training job that survives the interruption of a node: a gang of 2 pods that run a script with torchrun.
# See docs/guides/train-on-spot.md. First create the ConfigMap with the scripts:
#   kubectl create configmap train --from-file=examples/train-on-spot
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: train-checkpoints}
spec:
  # Both members mount it. Add a storageClassName if your default class does not offer this mode.
  accessModes: [ReadWriteMany]
  resources:
    requests: {storage: 1Gi}
---
# Gives the members the DNS names train-0.train and train-1.train.
apiVersion: v1
kind: Service
metadata: {name: train}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {job-name: train}
---
apiVersion: batch/v1
kind: Job
metadata: {name: train}
spec:
  completionMode: Indexed
  completions: 2
  parallelism: 2
  # Each member may be evicted or fail 10 times, and is first replaced after 10 seconds.
  backoffLimitPerIndex: 10
  maxFailedIndexes: 0
  template:
    metadata:
      # Tells Berth that the job resumes, so that it stays on spot and may be moved.
      annotations: {berth.dev/checkpoint-every: 10m}
    spec:
      restartPolicy: Never
      subdomain: train
      schedulingGates: [{name: berth.dev/placement}]
      tolerations: [{key: nvidia.com/gpu, operator: Exists, effect: NoSchedule}]
      containers:
      - name: pytorch
        image: pytorch/pytorch:2.5.1-cuda12.4-cudnn9-runtime
        command:
        - torchrun
        - --nnodes=2
        - --nproc_per_node=1
        - --node_rank=$(JOB_COMPLETION_INDEX)
        - --master_addr=train-0.train
        - --master_port=29500
        - /app/with_torch.py
        env: [{name: OMP_NUM_THREADS, value: "1"}]
        # The script computes on the CPU. The GPUs give each member a node of its own, as in a real job.
        resources:
          requests: {cpu: 500m, memory: 1Gi}
          limits: {nvidia.com/gpu: 8}
        volumeMounts:
        - {name: script, mountPath: /app}
        - {name: podinfo, mountPath: /etc/podinfo}
        - {name: checkpoints, mountPath: /checkpoints}
      volumes:
      - name: script
        configMap: {name: train}
      - name: podinfo
        downwardAPI:
          items: [{path: annotations, fieldRef: {fieldPath: metadata.annotations}}]
      - name: checkpoints
        persistentVolumeClaim: {claimName: train-checkpoints}
