---
# The variables are documented in meta/argument_specs.yml.

# This variable has the same name as the role.
app_example: false  # noqa: var-naming[no-role-prefix]
app_example_port: 8000
