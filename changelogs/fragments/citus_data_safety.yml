fixed:
  - A Citus run refuses to replace a lost coordinator, worker or data directory with an empty one. See ``docs/citus-recovery.md``.
  - A Citus run refuses swapped nodes, workers of another cluster and a changed ``citus_data_dir``.
  - A PostgreSQL configuration that fails to start, or rejects new sessions, is rolled back.
added:
  - Runs, the doctor and the new alert ``CitusShardsMissing`` report missing shards.
changed:
  - PostgreSQL settings that reduce durability or block writes on an existing database need ``cistern_confirm``.
  - Provisioning a new Citus worker with ``--limit`` requires the coordinator in the limit.
