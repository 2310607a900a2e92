# A pool for examples/vllm.yaml, for docs/reference/services.md.
apiVersion: berth.dev/v1alpha1
kind: BerthConfiguration
pools:
- name: serving
  instanceTypes: [g5.2xlarge]
  zones: [us-east-1a, us-east-1b, us-east-1c]
