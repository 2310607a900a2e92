# Lets the controller allocate devices to the claims of pods that it binds: for drivers in ownedDeviceDrivers (docs/reference/configuration.md).
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - rbac.yaml
