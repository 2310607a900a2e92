# Lets the controller buy nodes from Karpenter: for pools with provider nodeClaims (docs/reference/providers.md).
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - rbac.yaml
