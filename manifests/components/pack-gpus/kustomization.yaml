# Adds Berth's gate to every new pod that requests or claims an accelerator, through a webhook that the controller serves.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - webhook.yaml
  - rbac.yaml
  - network-policy.yaml
patches:
  - target:
      kind: Deployment
      name: berth
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/args/-
        value: --webhook-listen=:10250
      - op: add
        path: /spec/template/spec/containers/0/ports/-
        value: {name: webhook, containerPort: 10250}
  - target:
      kind: Service
      name: berth
    patch: |-
      - op: add
        path: /spec/ports/-
        value: {name: webhook, port: 9443, targetPort: webhook}
