# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

name: release

on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+']

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: debian:12
      # The tests enter other roots, and create namespaces.
      options: --privileged --init
    steps:
      - name: Install git, so that the checkout is a repository
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates curl git jq procps
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: scripts/toolchain
      - run: .ci/nightly tarball
      - name: Check that the tag names this version
        run: test -e "build/portable/dist/troupe-${GITHUB_REF_NAME#v}-linux-x86_64.tar.gz"
      - name: Add the source of the libraries under the LGPL
        working-directory: build/portable/dist
        shell: bash
        run: |
          jq -r '.components[].externalReferences[]? | .url + " " + .hashes[0].content' troupe.cdx.json |
            while read -r url checksum; do
              curl --fail --location --remote-name "$url"
              echo "$checksum  ${url##*/}" >>SHA256SUMS
            done
          sha256sum --check SHA256SUMS
      - uses: actions/upload-artifact@v7
        with:
          name: dist
          path: build/portable/dist

  # Only this job may write, and it runs nothing that the build has downloaded.
  attach:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: dist
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --draft --notes 'See CHANGELOG.md.' ./*
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
