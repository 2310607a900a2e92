apiVersion: berth.dev/v1alpha1
kind: BerthConfiguration
pools:
- {name: g5, instanceTypes: [g5.xlarge, g5.48xlarge], zones: [us-east-1a], capacityTypes: [on-demand], maxNodes: 1}
