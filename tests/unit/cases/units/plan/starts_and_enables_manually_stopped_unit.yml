have: {units: {a.timer: {active: inactive, enabled: disabled}}}
steps:
  - [UNIT_START, a.timer]
  - [UNIT_ENABLE, a.timer]
