apiVersion: ray.io/v1
kind: RayJob
metadata: {name: tune, namespace: ml}
spec:
  backoffLimit: 0
  rayClusterSpec:
    headGroupSpec:
      template: &pod
        metadata: {annotations: {berth.dev/checkpoint-every: 10m}}
        spec:
          tolerations: [{operator: Exists}]
          containers: [{name: main, image: app, resources: {limits: {nvidia.com/gpu: 8}}}]
    workerGroupSpecs: [{groupName: gpus, replicas: 2, minReplicas: 2, template: *pod}]
