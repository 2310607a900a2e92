apiVersion: v1
kind: Node
metadata: {name: gpu-1}
status:
  allocatable: {cpu: 64, memory: 512Gi, pods: 110, nvidia.com/gpu: 8}
  conditions: [{type: Ready, status: 'True'}]
---
apiVersion: jobset.x-k8s.io/v1alpha2
kind: JobSet
metadata: {name: tune, namespace: ml}
spec:
  replicatedJobs:
  - name: train
    template:
      spec:
        completions: 1
        template:
          spec:
            restartPolicy: Never
            containers: [{name: main, image: app, resources: {limits: {nvidia.com/gpu: 8}}}]
  - name: evaluate
    dependsOn: [{name: train, status: Complete}]
    template:
      spec:
        completions: 1
        template:
          spec:
            restartPolicy: Never
            containers: [{name: main, image: app, resources: {limits: {nvidia.com/gpu: 8}}}]
