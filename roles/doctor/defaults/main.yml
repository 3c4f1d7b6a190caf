---
# The variables are documented in meta/argument_specs.yml.

doctor_json: ''
doctor_strict: false
doctor_thresholds: {}
doctor_timeout: 45
