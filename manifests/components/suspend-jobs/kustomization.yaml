# Lets a take-back suspend Jobs, so that those with few retries can borrow: for queue.guarantees (docs/reference/queue.md).
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - rbac.yaml
