---
# The variables are documented in meta/argument_specs.yml.

health_strict: false
