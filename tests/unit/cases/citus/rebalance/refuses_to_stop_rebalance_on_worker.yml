want: {stop: true}
have: {local: {group: 1}, job: {id: 7, state: running}}
refused:
  - [CITUS_NOT_COORDINATOR, 1]
