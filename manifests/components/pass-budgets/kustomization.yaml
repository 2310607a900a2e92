# Lets a take-back delete pods, so that services with a disruption budget can borrow: for queue.guarantees (docs/reference/queue.md).
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - rbac.yaml
