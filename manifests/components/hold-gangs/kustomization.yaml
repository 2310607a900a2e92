# Adds our gate to members of gangs that ask for a GPU, without a webhook. Needs Kubernetes 1.36; pack-gpus works on all versions.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - admission-policy.yaml
