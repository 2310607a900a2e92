# kubectl apply -k manifests/base
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: berth-system
resources:
  - namespace.yaml
  - priority-class.yaml
  - service-account.yaml
  - rbac.yaml
  - free-gpus.yaml
  - history.yaml
  - flow-schema.yaml
  - deployment.yaml
  - disruption-budget.yaml
  - service.yaml
  - network-policy.yaml
# Each configuration gets a ConfigMap with its own name, so that an old pod that restarts never reads a new one.
configMapGenerator:
  - name: berth
    namespace: berth-system
patches:
  - path: configuration.yaml
images:
  - name: berth
    newName: berth
    newTag: 0.1.0-dev
