have: {local: {port: 5433}}
refused:
  - [CITUS_COORDINATOR_PORT_MISMATCH, [5433, 5432]]
