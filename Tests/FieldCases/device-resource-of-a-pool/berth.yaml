pools:
- name: cards
  instanceTypes: [box]
  zones: [z1]
  capacityTypes: [on-demand]
  maxNodes: 4
  limits: {example.com/card: 16}
  prices: [{instanceType: box, capacityType: on-demand, usdPerHour: 2}]
  machineTypes: [{name: box, cpu: 64, memoryMiB: 524288, deviceResource: example.com/card, deviceCount: 4}]
