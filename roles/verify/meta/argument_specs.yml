---
# `make docs` generates docs/reference/verify.md from this file.
argument_specs:
  main:
    short_description: Check with testinfra that the hosts match the inventory
    description:
      - Runs the collection's testinfra checks on each host, and fails on drift. The controller needs pytest-testinfra.
      - C(cistern.core.verify) applies this role. It changes no host.
    options:
      verify_junit_dir:
        description:
          - A directory on the controller for one JUnit XML report per host. If empty, no file is written.
          - B(Operation argument:) applies to one run.
        type: str
        default: ''
      verify_pytest_args:
        description:
          - Further options for pytest, such as C(-v) or C(-k 'not undeclared').
          - B(Operation argument:) applies to one run.
        type: str
        default: ''
