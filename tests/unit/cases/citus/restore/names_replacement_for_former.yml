want: {to: former}
refused:
  - [VAR_REPLACED, citus_restore_to, former, previous]
