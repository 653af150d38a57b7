# SPDX-License-Identifier: Apache-2.0
# Runs the long tests each week, on random configs that no earlier run has drawn. .ci/run keeps its fixed seeds.
# `cmake --preset release -DSTAKEMINE_LONG_SEED=SEED` selects the configs of a seed again.
name: long
on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:
    inputs:
      seed:
        description: The seed of an earlier run, or empty for a new one
permissions:
  contents: read
jobs:
  long:
    runs-on: ubuntu-latest
    container:
      image: debian:bookworm
      options: --init --shm-size=1g
    timeout-minutes: 360
    env:
      SEED: ${{ inputs.seed || github.run_id }}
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
      - run: tools/bootstrap --torch --reference
      - name: Configure with the seed ${{ env.SEED }}
        run: cmake --preset release "-DSTAKEMINE_LONG_SEED=$SEED"
      - run: tools/test -L long
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: failures
          path: |
            build/release/tests/system/random/**/*.failures
            build/release/Testing/results.xml
