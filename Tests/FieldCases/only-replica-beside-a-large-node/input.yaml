apiVersion: v1
kind: Node
metadata:
  name: large
  labels: {berth.dev/pool: g5, node.kubernetes.io/instance-type: g5.48xlarge, topology.kubernetes.io/zone: us-east-1a}
spec: {providerID: 'aws:///us-east-1a/i-1'}
status:
  allocatable: {cpu: 190, memory: 700Gi, pods: 110, nvidia.com/gpu: 8}
  conditions: [{type: Ready, status: 'True'}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: l1, namespace: berth-system, labels: {berth.dev/launch-claim: 'true'}}
data: {pool: g5, instanceType: g5.48xlarge, zone: us-east-1a, capacityType: on-demand, count: '1', since: '0', phase: launched, machines: i-1=joined}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: chat, namespace: ml}
spec:
  replicas: 1
  selector: {matchLabels: {app: chat}}
  template:
    metadata: {labels: {app: chat}}
    spec:
      containers: [{name: main, image: app, resources: {limits: {nvidia.com/gpu: 1}}}]
