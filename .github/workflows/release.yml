# Publishes a tagged release: archives, Debian packages, chart and images for x86-64 and Arm.
# Not tried yet: the project has been built without access to a forge. `make package` and its test run anywhere.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: write
  packages: write
env:
  IMAGE: ghcr.io/${{ github.repository }}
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
      options: --privileged  # The image's root is made with chroot and mounts.
    steps:
      - run: apt-get update && apt-get install -y git make python3 curl skopeo
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$PWD"
      - run: make test
      - run: make package
      - run: e2e/package.sh dist .build/debug/fake-apiserver
      - name: publish the image
        run: |
          version=${GITHUB_REF_NAME#v}
          skopeo copy --dest-creds "${{ github.actor }}:${{ secrets.GITHUB_TOKEN }}" \
            oci-archive:$(ls dist/*-image-*.tar) "docker://${IMAGE,,}:$version-${{ matrix.architecture }}"
        shell: bash
      - uses: actions/upload-artifact@v4
        with: {name: "dist-${{ matrix.architecture }}", path: dist/*}
  release:
    needs: package
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/download-artifact@v4
        with: {path: dist}
      - name: one image for both architectures
        run: |
          version=${GITHUB_REF_NAME#v} image=${IMAGE,,}
          echo "${{ secrets.GITHUB_TOKEN }}" | docker login ghcr.io -u "${{ github.actor }}" --password-stdin
          docker buildx imagetools create -t "$image:$version" "$image:$version-amd64" "$image:$version-arm64"
      - name: the chart and the release
        env: {GH_TOKEN: "${{ secrets.GITHUB_TOKEN }}"}
        run: |
          echo "$GH_TOKEN" | helm registry login ghcr.io -u "${{ github.actor }}" --password-stdin
          # Both machines have made the same chart; it is published once, with the published image for its default.
          rm dist/dist-arm64/berth-chart-*.tgz
          chart=$(ls dist/dist-amd64/berth-chart-*.tgz)
          version=${GITHUB_REF_NAME#v}
          tar -xzf "$chart" && sed -i "s|^  repository: berth$|  repository: ${IMAGE,,}|" berth/values.yaml
          sed -i "s|^version:.*|version: $version|; s|^appVersion:.*|appVersion: \"$version\"|" berth/Chart.yaml
          tar -czf "$chart" berth
          helm push "$chart" "oci://ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/charts"
          files=$(find dist -name 'berth*')
          sha256sum $files | sed 's|  .*/|  |' >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --generate-notes SHA256SUMS $files
