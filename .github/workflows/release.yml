# Publishes a tagged release: archives, Debian packages, chart and images for x86-64 and Arm.
# Not tried on a forge yet, nor on Arm, nor with keyless signing. `make release` with a key runs anywhere.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  package:
    strategy:
      matrix:
        include:
          - {architecture: amd64, machine: ubuntu-24.04}
          - {architecture: arm64, machine: ubuntu-24.04-arm}
    runs-on: ${{ matrix.machine }}
    container:
      image: swift:6.3-bookworm
      options: --privileged  # The test of the packages needs chroot and mounts.
    steps:
      # The archive and the image take this container's libraries.
      - run: apt-get update && apt-get upgrade -y && apt-get install -y git make python3 curl
      - uses: actions/checkout@v4
        with: {persist-credentials: false}
      - run: git config --global --add safe.directory "$PWD"
      - run: Scripts/release/version.py --tag "$GITHUB_REF_NAME"
      - run: make test
      - run: make package
      - run: e2e/install/package.sh dist .build/debug/fake-apiserver
      - uses: actions/upload-artifact@v4
        with: {name: "dist-${{ matrix.architecture }}", path: dist/berth*}
  release:
    needs: package
    # Has helm and skopeo.
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      packages: write
      id-token: write  # cosign signs with the workflow's identity.
    env:
      GH_TOKEN: ${{ secrets.GITHUB_TOKEN }}
    steps:
      - uses: actions/checkout@v4
        with: {persist-credentials: false}
      - uses: sigstore/cosign-installer@v4.0.0
      - uses: actions/download-artifact@v4
        with: {path: artifacts}
      # Both machines have made the same chart.
      - run: mkdir dist && for folder in artifacts/*; do cp "$folder"/* dist/; done
      - run: cosign login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
      - run: >-
          make release DIST=dist REGISTRY="ghcr.io/${GITHUB_REPOSITORY_OWNER,,}"
          DOWNLOAD_URL="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/download/$GITHUB_REF_NAME"
      - run: gh release create "$GITHUB_REF_NAME" --generate-notes dist/*
