apiVersion: v1
kind: Node
metadata: {name: a}
status:
  allocatable: {cpu: '64', memory: 512Gi, pods: '110', example.com/card: '4'}
---
apiVersion: batch/v1
kind: Job
metadata: {name: train, namespace: ml}
spec:
  parallelism: 2
  completions: 2
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: app:1, resources: {limits: {example.com/card: '4'}}}]
