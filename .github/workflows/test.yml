name: test
'on':
  push:
  pull_request:
  # The rest of `make test-all` runs every night, and on request.
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

env:
  # Fail instead of using the Citus stand-in when the vendor's repository is unreachable.
  CITUS_TEST_REQUIRE_REAL: '1'
  # Fail instead of skipping stages when containers cannot run.
  LAB_REQUIRE_HOSTS: '1'
  # Name only single files in lab/.state, which also contains private keys.
  LOGS: |
    reports/stages
    lab/.state/changes/*/ansible.log

jobs:
  test:
    name: make test on Ubuntu 24.04, with Ubuntu 24.04 and Debian 12 hosts
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
      - uses: actions/setup-python@a309ff8b426b58ec0e2a45f0f869d46889d02405  # v6.2.0
      - run: make test
        timeout-minutes: 45
      - name: Upload the logs
        if: failure()
        uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f  # v6.0.0
        with:
          name: logs-test
          path: ${{ env.LOGS }}
          include-hidden-files: true

  molecule:
    name: molecule test on ${{ matrix.image }}
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    strategy:
      fail-fast: false
      matrix:
        image: ['ubuntu:22.04', 'ubuntu:24.04', 'ubuntu:26.04']
    env:
      MOLECULE_IMAGE: ${{ matrix.image }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
      - uses: actions/setup-python@a309ff8b426b58ec0e2a45f0f869d46889d02405  # v6.2.0
      - run: make setup
      - run: . .venv/bin/activate && molecule test

  list-stages:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    outputs:
      jobs: ${{ steps.list.outputs.jobs }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
      - uses: actions/setup-python@a309ff8b426b58ec0e2a45f0f869d46889d02405  # v6.2.0
      - id: list
        run: |
          jobs=$(tests/run --all --list)
          echo "jobs=$jobs" >> "$GITHUB_OUTPUT"

  stage:
    # A stage without hosts tests the runner's system.
    name: ${{ matrix.stage }} on ${{ matrix.systems || 'Ubuntu 24.04' }}
    needs: list-stages
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        include: ${{ fromJSON(needs.list-stages.outputs.jobs) }}
    env:
      STAGE: ${{ matrix.stage }}
      LAB_SUITE: ${{ matrix.lab_suite }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
      - uses: actions/setup-python@a309ff8b426b58ec0e2a45f0f869d46889d02405  # v6.2.0
      - name: Install micromamba, which provides other versions of Python and the servers
        uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476  # v3.0.0
      - run: make setup-test
        timeout-minutes: 30
      # The tests of privilege boundaries require root. Unlike a job's timeout, that of a step lets the upload run.
      - run: sudo --preserve-env env "PATH=$PATH" tests/run "$STAGE"
        timeout-minutes: 90
      - name: Upload the logs
        if: failure()
        uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f  # v6.0.0
        with:
          name: logs-stage-${{ strategy.job-index }}
          path: ${{ env.LOGS }}
          include-hidden-files: true

  ansible-devel:
    name: Ansible's development version on Ubuntu 24.04
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
      - uses: actions/setup-python@a309ff8b426b58ec0e2a45f0f869d46889d02405  # v6.2.0
      - name: Install micromamba, which provides another version of Python
        uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476  # v3.0.0
      - run: make setup-test
      - run: sudo --preserve-env env "PATH=$PATH" .venv/bin/python tests/other_ansible.py devel

  soak:
    name: soak of ${{ matrix.stack }} on ${{ matrix.stack == 'citus' && 'Debian 13' || 'Debian 12' }}
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        stack: [sentinel, cluster, citus]
    env:
      SOAK: ${{ matrix.stack }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
      - uses: actions/setup-python@a309ff8b426b58ec0e2a45f0f869d46889d02405  # v6.2.0
      - run: make soak
        timeout-minutes: 90
      - name: Upload the logs
        if: failure()
        uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f  # v6.0.0
        with:
          name: logs-soak-${{ matrix.stack }}
          path: ${{ env.LOGS }}
          include-hidden-files: true
