{apiVersion: v1, kind: Pod,
  metadata: {namespace: a, name: bare, uid: bare, creationTimestamp: "2026-01-01T10:00:00Z", annotations: {}},
  spec: {schedulerName: berth, containers: [{name: main, image: none, resources: {limits: {nvidia.com/gpu: 1}}}]},
  status: {phase: Pending}}
