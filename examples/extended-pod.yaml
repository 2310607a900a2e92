# A pod that the second kube-scheduler binds, on the node that Berth has planned for it.
apiVersion: v1
kind: Pod
metadata: {name: render}
spec:
  schedulerName: berth-extended
  containers:
  - name: render
    image: registry.k8s.io/pause:3.10
    resources:
      limits: {cpu: "4", memory: 32Gi, nvidia.com/gpu: 1}
