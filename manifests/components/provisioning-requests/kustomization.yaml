# Lets the controller order nodes from cluster-autoscaler: for pools with provider provisioningRequests (docs/reference/providers.md).
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - rbac.yaml
