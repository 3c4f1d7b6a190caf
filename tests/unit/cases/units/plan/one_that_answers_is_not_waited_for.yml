# it runs with what its files say, and only has to start at boot
want:
  units: {a.service: {ready: a port}}
have: {units: {a.service: {enabled: disabled}}}
steps:
  - [UNIT_ENABLE, a.service]
