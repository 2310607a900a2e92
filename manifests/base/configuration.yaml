apiVersion: v1
kind: ConfigMap
metadata:
  name: berth
  namespace: berth-system
data:
  # See docs/reference/configuration.md; an empty file is a valid one.
  berth.yaml: |
    apiVersion: berth.dev/v1alpha1
    kind: BerthConfiguration
    schedulerNames: [default-scheduler, berth, berth-extended]
