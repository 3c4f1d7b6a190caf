# a run that failed for it is not content the next time
want: {units: {a.service: {ready: 'http://127.0.0.1:9/'}}}
have: {units: {a.service: {ends: true}}}
steps:
  - [UNIT_WAIT_READY, a.service]
