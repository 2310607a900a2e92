# The base with hold-gangs and the extender, which needs the secret berth-extender-tls. Apply manifests/base for the controller alone.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - base
components:
  - components/authorize-pages
  - components/hold-gangs
  - components/extender
