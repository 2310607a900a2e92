apiVersion: jobset.x-k8s.io/v1alpha2
kind: JobSet
metadata: {name: tune, namespace: ml}
spec:
  replicatedJobs:
  - name: driver
    template:
      spec:
        backoffLimit: 0
        completions: 1
        template:
          spec:
            tolerations: [{operator: Exists}]
            restartPolicy: Never
            containers: [{name: main, image: app, resources: {limits: {cpu: 1}}}]
  - name: train
    template:
      metadata: {annotations: {berth.dev/checkpoint-every: 30m}}
      spec:
        completions: 1
        template:
          spec:
            tolerations: [{operator: Exists}]
            restartPolicy: Never
            containers: [{name: main, image: app, resources: {limits: {nvidia.com/gpu: 8}}}]
