# The conditions under which a new pod gets Berth's gate, in CEL. The admission policies and the webhooks both use them.
# templates/gating.yaml replaces SCHEDULER_NAMES and PLACEMENT_GATE. Scripts/generate/generate_manifests.py copies them to manifests/components.

# Pods of Volcano, KAI and other schedulers are theirs: Berth would not remove the gate.
is-for-a-scheduler-of-ours: >-
  !has(object.spec.schedulerName) || object.spec.schedulerName in SCHEDULER_NAMES
# docs/reference/gangs.md lists these ways to declare a gang. Pods for which Kueue asked Berth for capacity count too.
is-gang-member: >-
  has(object.spec.schedulingGroup) || has(object.spec.workloadRef) || (has(object.metadata.labels) &&
  ['berth.dev/pod-group', 'scheduling.x-k8s.io/pod-group', 'kueue.x-k8s.io/pod-group-name',
  'leaderworkerset.sigs.k8s.io/name', 'jobset.sigs.k8s.io/jobset-name', 'training.kubeflow.org/job-name',
  'ray.io/cluster', 'pod-group.scheduling.sigs.k8s.io', 'batch.kubernetes.io/job-completion-index',
  'pod-group.scheduling.sigs.k8s.io/name', 'grove.io/podgang', 'isvc.generation',
  'scheduling.volcano.sh/group-name'].exists(key, key in object.metadata.labels)) ||
  (has(object.metadata.annotations) && ['berth.dev/pod-group', 'scheduling.k8s.io/group-name', 'kueue.x-k8s.io/pod-group-name',
  'gang.scheduling.koordinator.sh/name', 'pod-group-name', 'batch.kubernetes.io/job-completion-index',
  'scheduling.volcano.sh/group-name', 'yunikorn.apache.org/task-group-name'].exists(key, key in object.metadata.annotations))
  || (has(object.metadata.annotations) && object.metadata.annotations.exists(key,
  key == 'autoscaling.x-k8s.io/provisioning-class-name' && object.metadata.annotations[key] == 'berth.dev'))
# Such a pod has only one possible node, and often is what makes the node's GPUs usable.
is-not-of-a-daemon-set: >-
  !has(object.metadata.ownerReferences) || !object.metadata.ownerReferences.exists(owner, owner.kind == 'DaemonSet')
# A launcher counts too: it would use up its retries while its workers wait.
asks-for-a-gpu: >-
  has(object.spec.resourceClaims) ||
  (object.spec.containers + (has(object.spec.initContainers) ? object.spec.initContainers : [])).exists(container,
  has(container.resources) && has(container.resources.limits) && container.resources.limits.exists(name,
  (name.matches('(?i)/.*(gpu|mig-|neuron|[nt]pu([^t]|$)|gaudi|xpu|i915|ascend|mlu|dcu|gcu|qaic|directx)')
  || name.matches('^([gn]pu[.]intel[.]com/|furiosa[.]ai/|rebellions[.]ai/|tenstorrent[.]com/|amd[.]com/[cs]px_)')
  || name.matches('^nvidia[.]com/([abhlptv]|g[bh]|rtxa?)[0-9]'))
  && quantity(container.resources.limits[name]).isGreaterThan(quantity('0'))))
  || (has(object.metadata.labels) && ['training.kubeflow.org/job-role', 'training.kubeflow.org/replica-type',
  'jobset.sigs.k8s.io/replicatedjob-name'].exists(key, key in object.metadata.labels && object.metadata.labels[key] == 'launcher'))
is-free-and-not-held: >-
  !has(object.spec.nodeName) && !(has(object.spec.schedulingGates)
  && object.spec.schedulingGates.exists(gate, gate.name == 'PLACEMENT_GATE'))
