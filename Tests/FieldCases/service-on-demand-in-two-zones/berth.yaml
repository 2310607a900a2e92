apiVersion: berth.dev/v1alpha1
kind: BerthConfiguration
pools:
- name: l4
  instanceTypes: [g6.xlarge]
  zones: [us-east-1a, us-east-1b]
  capacityTypes: [on-demand]
