apiVersion: v1
kind: Node
metadata:
  name: gpu-1
  annotations:
    hami.io/node-nvidia-register: '[{"id":"GPU-0","index":0,"count":10,"devmem":24564,"devcore":100,"type":"NVIDIA L4","health":true}]'
status:
  allocatable: {cpu: 64, memory: 512Gi, pods: 110, nvidia.com/gpu: 10}
  conditions: [{type: Ready, status: 'True'}]
---
apiVersion: v1
kind: Pod
metadata: {name: direct, namespace: ml}
spec:
  schedulerName: berth
  containers: [{name: main, image: app, resources: {limits: {nvidia.com/gpu: 1}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: gated, namespace: ml}
spec:
  schedulingGates: [{name: berth.dev/placement}]
  containers: [{name: main, image: app, resources: {limits: {nvidia.com/gpu: 1, nvidia.com/gpumem: 3000}}}]
---
apiVersion: v1
kind: Node
metadata: {name: plain}
spec: {taints: [{key: team, effect: NoSchedule}]}
status:
  allocatable: {cpu: 64, memory: 512Gi, pods: 110, nvidia.com/gpu: 1}
  conditions: [{type: Ready, status: 'True'}]
