want: {to: evening}
have: {journals: {db2: {state: replaced, point: noon}}}
refused: [[RESTORE_IN_PROGRESS, noon, citus_restore_to]]
