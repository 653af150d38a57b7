# SPDX-License-Identifier: Apache-2.0
# For a tag vVERSION, makes the packages, checks them and attaches them to a release.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: write
jobs:
  packages:
    strategy:
      matrix:
        include:
          - {runner: ubuntu-latest, arch: amd64}
          - {runner: ubuntu-24.04-arm, arch: arm64}
    runs-on: ${{ matrix.runner }}
    container:
      image: debian:bookworm
      options: --privileged  # The test with Debian 13 mounts /proc in a root of its own.
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates debootstrap git libopenmpi-dev lintian python3-venv
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - run: git config --global --add safe.directory '*'
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - run: tools/package
      - name: Check that the tag names the version of CMakeLists.txt
        run: ls "build/packages/stakemine_${GITHUB_REF_NAME#v}_${{ matrix.arch }}.deb"
      - run: lintian --fail-on error build/packages/*.deb
      - run: apt-get install -y ./build/packages/stakemine_*.deb && stakemine run quickstart
      - name: Try the other ways of installing
        run: |
          for way in conda debian-13 fetch-content git sdist; do
            tests/system/install/ways_test.sh "$way" /usr/bin/stakemine
          done
      - name: Add the source archive
        if: matrix.arch == 'amd64'
        run: PYTHONPATH=tools/python python3 -c 'import build_wheel_with_cmake as b; b.build_sdist("build/packages")'
      - name: Add a wheel for Python 3.11
        run: |
          PYTHONPATH=tools/python python3 -c 'import build_wheel_with_cmake as b; b.build_wheel("build/packages")'
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.arch }}
          path: |
            build/packages
            !build/packages/SHA256SUMS
  release:
    needs: packages
    runs-on: ubuntu-latest
    steps:
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
      - run: sha256sum -- *.deb *.tar.gz *.whl >SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --generate-notes ./*
        env:
          GH_TOKEN: ${{ github.token }}
