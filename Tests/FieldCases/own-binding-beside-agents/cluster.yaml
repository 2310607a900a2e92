{apiVersion: v1, kind: Node, metadata: {name: hami, annotations: {hami.io/node-nvidia-register: "A,10,16000,100,T4,0,true:"}},
  status: {allocatable: {cpu: 64, memory: 512Gi, pods: 110, nvidia.com/gpu: 10}}}
---
{apiVersion: v1, kind: Node, metadata: {name: gpushare, annotations: {}},
  status: {allocatable: {cpu: 64, memory: 512Gi, pods: 110, aliyun.com/gpu-mem: 32, aliyun.com/gpu-count: 2}}}
---
{apiVersion: v1, kind: Node, metadata: {name: volcano, annotations: {}},
  status: {allocatable: {cpu: 64, memory: 512Gi, pods: 110, volcano.sh/vgpu-number: 10, volcano.sh/vgpu-memory: 16000}}}
---
{apiVersion: v1, kind: Node, metadata: {name: koordinator, annotations: {}},
  status: {allocatable: {cpu: 64, memory: 512Gi, pods: 110, koordinator.sh/gpu: 100}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: hami, annotations: {}},
  spec: {schedulerName: berth, containers: [{name: main, image: none, resources: {limits: {nvidia.com/gpu: 1, nvidia.com/gpumem: 1000}}}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: extended, annotations: {}},
  spec: {schedulerName: berth-extended, containers: [{name: main, image: none, resources: {limits: {nvidia.com/gpu: 1, nvidia.com/gpumem: 1000}}}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: gpushare, annotations: {}},
  spec: {schedulerName: berth, containers: [{name: main, image: none, resources: {limits: {aliyun.com/gpu-mem: 4}}}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: volcano, annotations: {}},
  spec: {schedulerName: berth, containers: [{name: main, image: none, resources: {limits: {volcano.sh/vgpu-number: 1}}}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: koordinator, annotations: {}},
  spec: {schedulerName: berth, containers: [{name: main, image: none, resources: {limits: {koordinator.sh/gpu: 50}}}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: slot, annotations: {berth.dev/gpu-memory-mib: "1000"}},
  spec: {schedulerName: berth, containers: [{name: main, image: none, resources: {limits: {nvidia.com/gpu: 1}}}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: control, annotations: {}},
  spec: {schedulerName: default-scheduler, containers: [{name: main, image: none, resources: {limits: {nvidia.com/gpu: 1, nvidia.com/gpumem: 1000}}}]}}
