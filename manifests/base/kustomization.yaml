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
  - configuration.yaml
  - deployment.yaml
  - disruption-budget.yaml
  - service.yaml
  - network-policy.yaml
images:
  - name: berth
    newName: berth
    newTag: 0.1.0-dev
