apiVersion: v2
name: berth
description: GPU scheduling for Kubernetes, whole gangs at a time
type: application
# Scripts/release/version.py writes both versions.
version: 0.1.0-dev
appVersion: 0.1.0-dev
kubeVersion: ">=1.30.0-0"
