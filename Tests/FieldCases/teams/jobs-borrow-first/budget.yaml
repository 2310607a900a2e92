{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {namespace: a, name: train},
  spec: {maxUnavailable: 0, selector: {matchLabels: {app: train}}}, status: {disruptionsAllowed: 0}}
