apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata:
  name: berth-hold-gangs
spec:
  # A pod that the policy fails on is let through ungated rather than refused.
  failurePolicy: Ignore
  reinvocationPolicy: IfNeeded
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods]
  matchConditions:
    - name: is-for-a-scheduler-of-ours
      expression: >-
        !has(object.spec.schedulerName) || object.spec.schedulerName in ['default-scheduler', 'berth', 'berth-extended']
    - name: is-gang-member
      expression: >-
        has(object.spec.schedulingGroup) || has(object.spec.workloadRef) || (has(object.metadata.labels) && ['berth.dev/pod-group',
        'scheduling.x-k8s.io/pod-group', 'kueue.x-k8s.io/pod-group-name', 'leaderworkerset.sigs.k8s.io/name',
        'jobset.sigs.k8s.io/jobset-name', 'training.kubeflow.org/job-name', 'ray.io/cluster', 'pod-group.scheduling.sigs.k8s.io',
        'batch.kubernetes.io/job-completion-index', 'pod-group.scheduling.sigs.k8s.io/name', 'grove.io/podgang', 'isvc.generation',
        'scheduling.volcano.sh/group-name'].exists(key, key in object.metadata.labels)) || (has(object.metadata.annotations) &&
        ['berth.dev/pod-group', 'scheduling.k8s.io/group-name', 'kueue.x-k8s.io/pod-group-name', 'gang.scheduling.koordinator.sh/name',
        'pod-group-name', 'batch.kubernetes.io/job-completion-index', 'scheduling.volcano.sh/group-name',
        'yunikorn.apache.org/task-group-name'].exists(key, key in object.metadata.annotations)) || (has(object.metadata.annotations) &&
        object.metadata.annotations.exists(key, key == 'autoscaling.x-k8s.io/provisioning-class-name' && object.metadata.annotations[key] ==
        'berth.dev'))
    - name: asks-for-a-gpu
      expression: >-
        has(object.spec.resourceClaims) || (object.spec.containers + (has(object.spec.initContainers) ? object.spec.initContainers :
        [])).exists(container, has(container.resources) && has(container.resources.limits) && container.resources.limits.exists(name,
        (name.matches('(?i)/.*(gpu|mig-|neuron|[nt]pu([^t]|$)|gaudi|xpu|i915|ascend|mlu|dcu|gcu|qaic|directx)') ||
        name.matches('^([gn]pu[.]intel[.]com/|furiosa[.]ai/|rebellions[.]ai/|tenstorrent[.]com/|amd[.]com/[cs]px_)') ||
        name.matches('^nvidia[.]com/([abhlptv]|g[bh]|rtxa?)[0-9]')) &&
        quantity(container.resources.limits[name]).isGreaterThan(quantity('0')))) || (has(object.metadata.labels) &&
        ['training.kubeflow.org/job-role', 'training.kubeflow.org/replica-type', 'jobset.sigs.k8s.io/replicatedjob-name'].exists(key, key in
        object.metadata.labels && object.metadata.labels[key] == 'launcher'))
    - name: is-free-and-not-held
      expression: >-
        !has(object.spec.nodeName) && !(has(object.spec.schedulingGates) && object.spec.schedulingGates.exists(gate, gate.name ==
        'berth.dev/placement'))
  mutations:
    - patchType: ApplyConfiguration
      applyConfiguration:
        expression: >-
          Object{spec: Object.spec{schedulingGates: [Object.spec.schedulingGates{name: "berth.dev/placement"}]}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: berth-hold-gangs
spec:
  policyName: berth-hold-gangs
  matchResources:
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: ["kube-system","berth-system"]
