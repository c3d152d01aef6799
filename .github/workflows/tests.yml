# Runs the gate and each suite of scripts/ci/suites.mjs as a job.
name: Tests
on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true
jobs:
  test:
    name: ${{ matrix.suite || 'gate' }}
    strategy:
      fail-fast: false
      matrix:
        suite:
          [
            "",
            node,
            docker,
            engines,
            kubernetes,
            terraform,
            clients,
            cdk,
            sam,
            browser,
            applications,
            servers,
            pull-requests,
            editors,
            package,
            wine,
            action,
          ]
    runs-on: ubuntu-latest
    timeout-minutes: 110
    # The suites need Debian 12 and root. Their daemons cannot store images on the container's overlay.
    container:
      image: node:26-bookworm
      options: --privileged --init --cgroupns=host --shm-size=2g --volume /tmp
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - if: matrix.suite
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Let Git use the checkout as root
        run: chown --recursive root .
      - run: .ci/run ${{ matrix.suite }}
