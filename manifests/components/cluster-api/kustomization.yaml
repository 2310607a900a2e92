# Lets the controller size MachineDeployments and MachinePools: for pools with provider clusterAPI (docs/reference/providers.md).
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - rbac.yaml
