# Serves the pages, and metrics about teams and dollars, only to kubectl port-forward and authorized tokens.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - rbac.yaml
patches:
  - target:
      kind: Deployment
      name: berth
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/args/-
        value: --authorize-pages
