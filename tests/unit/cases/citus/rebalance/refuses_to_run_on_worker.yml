have: {local: {group: 2}}
refused:
  - [CITUS_NOT_COORDINATOR, 2]
