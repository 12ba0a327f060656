# SPDX-License-Identifier: GPL-2.0-or-later
# .ci/run for each change, and .ci/night each night.
# This file is linted, but has not run on a host yet.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 17 * * *"

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    # The lab needs namespaces, FUSE, loop devices, and a /run that is not on overlayfs.
    container:
      image: debian:12
      options: --privileged --init --volume /dev:/dev --tmpfs /run:exec --shm-size 8g
    steps:
      # Without git, the checkout is an archive that has no history.
      - run: apt-get update && apt-get install -y --no-install-recommends git make ca-certificates
      # The tests of upgrades build the released commits.
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: git config --system safe.directory "$PWD"
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      # Debian's Python is too old for the lab.
      - run: |
          micromamba create -y -p /opt/python -c conda-forge "python=$(cat .python-version)"
          echo PYTHON=/opt/python/bin/python3 >>"$GITHUB_ENV"
      # The slow tests have an evaluator of IAM policies from npm.
      - if: github.event_name == 'schedule'
        run: |
          micromamba create -y -p /opt/node -c conda-forge nodejs=26
          echo /opt/node/bin >>"$GITHUB_PATH"
      - if: github.event_name != 'schedule'
        run: .ci/run
      - if: github.event_name == 'schedule'
        run: .ci/night
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs
          path: |
            build/check
            build/debian13/build/check
