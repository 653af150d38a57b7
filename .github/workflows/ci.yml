# SPDX-License-Identifier: Apache-2.0
# Runs the stages side by side, which leaves time for all their cases.
name: ci
on:
  push:
    branches: ["**"]
  pull_request:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true
jobs:
  ci:
    strategy:
      fail-fast: false
      matrix:
        stage: [lint, asan, tsan, test, conda]
    runs-on: ubuntu-latest
    container:
      image: debian:bookworm
      options: --init --shm-size=1g --privileged  # Two tests make a network namespace.
    timeout-minutes: 180
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl git
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - run: .ci/run all ${{ matrix.stage }}
