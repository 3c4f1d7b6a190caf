have: {units: {a.timer: {active: failed}}}
steps:
  - [UNIT_START, a.timer]
