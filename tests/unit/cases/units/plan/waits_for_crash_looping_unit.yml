# A rerun must fail again while the unit keeps exiting.
want: {units: {a.service: {ready: 'http://127.0.0.1:9/'}}}
have: {crash_looping: [a.service]}
steps:
  - [UNIT_WAIT_READY, a.service]
