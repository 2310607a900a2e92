apiVersion: berth.dev/v1alpha1
kind: BerthConfiguration
pools:
- name: l4
  instanceTypes: [g6.xlarge]
  zones: [us-east-1a, us-east-1b]
  capacityTypes: [on-demand]
  provider:
    eksNodegroups:
      cluster: prod
      groups: [{name: l4-a, zone: us-east-1a}, {name: l4-b, zone: us-east-1b}]
aws: {region: us-east-1, clusterName: prod}
