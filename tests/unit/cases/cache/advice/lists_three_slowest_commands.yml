instance:
  slow_log:
    entries: 4
    newest:
      - {at: 990, usec: 20000, command: get a}
      - {at: 991, usec: 50000, command: get b}
      - {at: 992, usec: 30000, command: get c}
      - {at: 993, usec: 40000, command: get d}
advice: [slow]
evidence:
  - [get b, 50.0 ms]
  - [get d, 40.0 ms]
  - [get c, 30.0 ms]
