apiVersion: v1
kind: Node
metadata: {name: n0}
status: {allocatable: {cpu: '8', memory: 30Gi, pods: '110', nvidia.com/gpu: '1'}}
---
apiVersion: v1
kind: Pod
metadata:
  name: train-0
  namespace: ml
  uid: train-0
  labels: {apps.kubernetes.io/pod-index: '0'}
  annotations: {berth.dev/pod-group: train, berth.dev/min-member: '1'}
spec:
  nodeName: n0
  containers: [{name: main, image: 'app:1', resources: {limits: {nvidia.com/gpu: 1}}}]
status: {phase: Running}
---
apiVersion: v1
kind: Node
metadata: {name: n1}
status: {allocatable: {cpu: '8', memory: 30Gi, pods: '110', nvidia.com/gpu: '1'}}
---
apiVersion: v1
kind: Pod
metadata:
  name: train-1
  namespace: ml
  uid: train-1
  labels: {apps.kubernetes.io/pod-index: '1'}
  annotations: {berth.dev/pod-group: train, berth.dev/min-member: '1'}
spec:
  nodeName: n1
  containers: [{name: main, image: 'app:1', resources: {limits: {nvidia.com/gpu: 1}}}]
status: {phase: Running}
---
apiVersion: v1
kind: Node
metadata: {name: n2}
status: {allocatable: {cpu: '8', memory: 30Gi, pods: '110', nvidia.com/gpu: '1'}}
---
apiVersion: v1
kind: Pod
metadata:
  name: train-2
  namespace: ml
  uid: train-2
  labels: {apps.kubernetes.io/pod-index: '2'}
  annotations: {berth.dev/pod-group: train, berth.dev/min-member: '1'}
spec:
  nodeName: n2
  containers: [{name: main, image: 'app:1', resources: {limits: {nvidia.com/gpu: 1}}}]
status: {phase: Running}
---
apiVersion: v1
kind: Node
metadata: {name: n3}
status: {allocatable: {cpu: '8', memory: 30Gi, pods: '110', nvidia.com/gpu: '1'}}
---
apiVersion: v1
kind: Pod
metadata:
  name: train-3
  namespace: ml
  uid: train-3
  labels: {apps.kubernetes.io/pod-index: '3'}
  annotations: {berth.dev/pod-group: train, berth.dev/min-member: '1'}
spec:
  nodeName: n3
  containers: [{name: main, image: 'app:1', resources: {limits: {nvidia.com/gpu: 1}}}]
status: {phase: Running}
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: high}
value: 100
---
apiVersion: v1
kind: Pod
metadata: {name: urgent, namespace: ml}
spec:
  priorityClassName: high
  schedulingGates: [{name: berth.dev/placement}]
  containers: [{name: main, image: 'app:1', resources: {limits: {nvidia.com/gpu: 1}}}]
