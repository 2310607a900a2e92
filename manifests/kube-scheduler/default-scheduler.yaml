# The file for --config of the cluster's own kube-scheduler, with Berth's extender. It is no API object.
# Also add default-scheduler to extendedSchedulerNames in berth.yaml. docs/reference/placement.md explains the settings.
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
clientConnection: {kubeconfig: /etc/kubernetes/scheduler.conf}
percentageOfNodesToScore: 100
extenders:
  # With hostNetwork, put the Service's address here.
  - urlPrefix: https://berth.berth-system.svc:8443
    filterVerb: filter
    prioritizeVerb: prioritize
    preemptVerb: preempt
    weight: 20
    enableHTTPS: true
    tlsConfig:
      caFile: /etc/berth-extender/ca.crt
      certFile: /etc/berth-extender/tls.crt
      keyFile: /etc/berth-extender/tls.key
      serverName: berth.berth-system.svc
    httpTimeout: 2s
    nodeCacheCapable: true
    ignorable: false
    # Only pods that request one of these wait for Berth. So Berth's own pods can start while it is down.
    managedResources:
      - name: nvidia.com/gpu
      - name: nvidia.com/gpu.shared
      - name: amd.com/gpu
      - name: google.com/tpu
      - name: aws.amazon.com/neuron
      - name: aws.amazon.com/neuroncore
      - name: aws.amazon.com/neurondevice
      - name: habana.ai/gaudi
      - name: gpu.intel.com/i915
      - name: gpu.intel.com/xe
