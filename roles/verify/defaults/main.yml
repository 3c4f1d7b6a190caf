---
# The variables are documented in meta/argument_specs.yml.

verify_junit_dir: ''
verify_pytest_args: ''
