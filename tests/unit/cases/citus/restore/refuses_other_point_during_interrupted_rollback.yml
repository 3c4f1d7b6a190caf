want: {to: noon}
have: {journals: {db2: {state: replaced, point: former}}}
refused:
  - [RESTORE_IN_PROGRESS, citus_restore_to, previous]
