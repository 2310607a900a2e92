# The pods that serve the webhook add their certificate authorities as caBundle.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: berth
  annotations:
    # Otherwise AKS edits each namespaceSelector, and the next server-side apply conflicts with that.
    admissions.enforcer/disabled: "true"
webhooks:
  - name: pack-gpus.berth.dev
    # While no replica answers, pods get no gate and go to kube-scheduler.
    failurePolicy: Ignore
    timeoutSeconds: 5
    reinvocationPolicy: IfNeeded
    sideEffects: None
    admissionReviewVersions: [v1]
    clientConfig:
      service: {namespace: "berth-system", name: berth, port: 9443}
    rules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods]
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: ["kube-system","berth-system"]
    matchConditions:
      - name: is-for-a-scheduler-of-ours
        expression: >-
          !has(object.spec.schedulerName) || object.spec.schedulerName in ['default-scheduler', 'berth', 'berth-extended']
      - name: is-not-of-a-daemon-set
        expression: >-
          !has(object.metadata.ownerReferences) || !object.metadata.ownerReferences.exists(owner, owner.kind == 'DaemonSet')
      - name: asks-for-a-gpu
        expression: >-
          has(object.spec.resourceClaims) || (object.spec.containers + (has(object.spec.initContainers) ? object.spec.initContainers :
          [])).exists(container, has(container.resources) && has(container.resources.limits) && container.resources.limits.exists(name,
          (name.matches('(?i)/.*(gpu|mig-|neuron|[nt]pu([^t]|$)|gaudi|xpu|i915|ascend|mlu|dcu|gcu|qaic|directx)') ||
          name.matches('^([gn]pu[.]intel[.]com/|furiosa[.]ai/|rebellions[.]ai/|tenstorrent[.]com/|amd[.]com/[cs]px_)') ||
          name.matches('^nvidia[.]com/([abhlptv]|g[bh]|rtxa?)[0-9]')) &&
          quantity(container.resources.limits[name]).isGreaterThan(quantity('0')))) || (has(object.metadata.labels) &&
          ['training.kubeflow.org/job-role', 'training.kubeflow.org/replica-type', 'jobset.sigs.k8s.io/replicatedjob-name'].exists(key, key
          in object.metadata.labels && object.metadata.labels[key] == 'launcher'))
      - name: is-free-and-not-held
        expression: >-
          !has(object.spec.nodeName) && !(has(object.spec.schedulingGates) && object.spec.schedulingGates.exists(gate, gate.name ==
          'berth.dev/placement'))
