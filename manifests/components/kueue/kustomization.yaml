# Lets Kueue ask Berth for the nodes of a workload before it starts (docs/guides/use-with-kueue.md).
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - rbac.yaml
  - admission-check.yaml
