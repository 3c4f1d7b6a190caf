# The unit already runs with its current files.
want:
  units: {a.service: {ready: a port}}
have: {units: {a.service: {enabled: disabled}}}
steps:
  - [UNIT_ENABLE, a.service]
