# What docs/reference/configuration.md describes; everything may be left out.
apiVersion: berth.dev/v1alpha1
kind: BerthConfiguration
topology:
  preset: aws
allReduce:
  # Gradients of a 13B model in bfloat16 are about 26 GB; one bucket of them at a time.
  payloadBytes: 1Gi
