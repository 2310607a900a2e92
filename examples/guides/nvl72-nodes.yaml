# Two made-up NVL72 racks without pods, for docs/guides/train-on-nvl72.md.
apiVersion: v1
kind: List
items:
- &node
  apiVersion: v1
  kind: Node
  metadata: {name: a-00, labels: &a {nvidia.com/gpu.product: NVIDIA-GB200, nvidia.com/gpu.clique: rack-a.1}}
  status:
    allocatable: {cpu: "140", memory: 900Gi, pods: "110", nvidia.com/gpu: "4"}
    conditions: [{type: Ready, status: "True"}]
- {<<: *node, metadata: {name: a-01, labels: *a}}
- {<<: *node, metadata: {name: a-02, labels: *a}}
- {<<: *node, metadata: {name: a-03, labels: *a}}
- {<<: *node, metadata: {name: a-04, labels: *a}}
- {<<: *node, metadata: {name: a-05, labels: *a}}
- {<<: *node, metadata: {name: a-06, labels: *a}}
- {<<: *node, metadata: {name: a-07, labels: *a}}
- {<<: *node, metadata: {name: a-08, labels: *a}}
- {<<: *node, metadata: {name: a-09, labels: *a}}
- {<<: *node, metadata: {name: a-10, labels: *a}}
- {<<: *node, metadata: {name: a-11, labels: *a}}
- {<<: *node, metadata: {name: a-12, labels: *a}}
- {<<: *node, metadata: {name: a-13, labels: *a}}
- {<<: *node, metadata: {name: a-14, labels: *a}}
- {<<: *node, metadata: {name: a-15, labels: *a}}
- {<<: *node, metadata: {name: a-16, labels: *a}}
- {<<: *node, metadata: {name: a-17, labels: *a}}
- {<<: *node, metadata: {name: b-00, labels: &b {<<: *a, nvidia.com/gpu.clique: rack-b.1}}}
- {<<: *node, metadata: {name: b-01, labels: *b}}
- {<<: *node, metadata: {name: b-02, labels: *b}}
- {<<: *node, metadata: {name: b-03, labels: *b}}
- {<<: *node, metadata: {name: b-04, labels: *b}}
- {<<: *node, metadata: {name: b-05, labels: *b}}
- {<<: *node, metadata: {name: b-06, labels: *b}}
- {<<: *node, metadata: {name: b-07, labels: *b}}
- {<<: *node, metadata: {name: b-08, labels: *b}}
- {<<: *node, metadata: {name: b-09, labels: *b}}
- {<<: *node, metadata: {name: b-10, labels: *b}}
- {<<: *node, metadata: {name: b-11, labels: *b}}
- {<<: *node, metadata: {name: b-12, labels: *b}}
- {<<: *node, metadata: {name: b-13, labels: *b}}
- {<<: *node, metadata: {name: b-14, labels: *b}}
- {<<: *node, metadata: {name: b-15, labels: *b}}
- {<<: *node, metadata: {name: b-16, labels: *b}}
- {<<: *node, metadata: {name: b-17, labels: *b}}
