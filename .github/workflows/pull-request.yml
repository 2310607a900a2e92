# Checks a change as `.ci/run` does on a developer's machine. Not tried on a forge yet.
name: pull-request
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true
jobs:
  check:
    runs-on: ubuntu-24.04
    container: swift:6.3-bookworm
    timeout-minutes: 90
    steps:
      - run: apt-get update && apt-get install -y git make python3 python3-venv curl
      - uses: actions/checkout@v4
        with: {persist-credentials: false}
      - run: git config --global --add safe.directory "$PWD"
      - run: Scripts/release/version.py
      - run: .ci/run
