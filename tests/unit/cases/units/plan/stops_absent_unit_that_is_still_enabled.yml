want: {units: {a.timer: {absent: true}}}
have: {units: {a.timer: {active: inactive, enabled: enabled}}}
steps:
  - [UNIT_STOP, a.timer]
