want: {stop: true}
have: {group: 1, job: {id: 7, state: running}}
refused:
  - [CITUS_NOT_COORDINATOR, 1]
