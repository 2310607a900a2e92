# A pool with a spare node and a minimum by day, for docs/guides/serve-by-day.md.
apiVersion: berth.dev/v1alpha1
kind: BerthConfiguration
pools:
- name: serving
  instanceTypes: [p5.48xlarge]
  zones: [us-east-1a]
  capacityTypes: [on-demand]
  maxNodes: 4
  warmNodes: 1
  schedules:
  - {days: [mon, tue, wed, thu, fri], from: "07:00", until: "19:00", minNodes: 2}
