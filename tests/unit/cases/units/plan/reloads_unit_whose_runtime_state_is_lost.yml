have: {units: {a.service: {intact: false}}}
steps:
  - [UNIT_RELOAD, a.service]
