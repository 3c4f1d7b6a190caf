name: test
'on':
  push:
  pull_request:

permissions:
  contents: read

env:
  # Fail instead of using the Citus stand-in when the vendor's repository is unreachable.
  CITUS_TEST_REQUIRE_REAL: '1'

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
      - run: make test
      - name: Run the remaining stages of test-all, except for the scenarios
        run: tests/run collection example conformance

  list-scenarios:
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        run: |
          names=$(jq --null-input --compact-output '$ARGS.positional | map(split("/")[1])' --args molecule/*/molecule.yml)
          echo "names=$names" >> "$GITHUB_OUTPUT"

  scenario:
    name: ${{ matrix.scenario }} on ${{ matrix.suite }}
    needs: list-scenarios
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        scenario: ${{ fromJSON(needs.list-scenarios.outputs.names) }}
        suite: [noble]  # Ubuntu 24.04
        # These scenarios test the Redis versions of specific Debian releases.
        exclude:
          - {scenario: redis_cluster}
          - {scenario: redis_oldest}
        # Ubuntu 22.04 has Redis 6.0. The other scenarios use features of Redis 7.
        include:
          - {scenario: default, suite: jammy}
          - {scenario: citus, suite: jammy}
          - {scenario: citus_backup, suite: jammy}
          - {scenario: redis_cluster, suite: trixie}
          - {scenario: redis_oldest, suite: bullseye}
    env:
      LAB_SUITE: ${{ matrix.suite }}
      S: ${{ matrix.scenario }}
    steps:
      - uses: actions/checkout@v4
      - name: Install micromamba, which provides Redis 8.4
        if: matrix.scenario == 'redis_cluster'
        uses: mamba-org/setup-micromamba@v2
      - run: make molecule
