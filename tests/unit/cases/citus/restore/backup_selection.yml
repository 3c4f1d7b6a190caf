defaults_to_latest_point_reachable_by_all_nodes:
  # No backup of db2 leads to the latest restore point.
  have: {points: {evening: {nodes: {"1": [db2, 2, 0/8000000, []]}}}}
  steps:
    db1: noon by early of db1 as group 0
    db2: noon by early of db2 as group 1
    db3: noon by early of db3 as group 2

defaults_to_latest_restore_point:
  steps:
    db1: evening by late of db1 as group 0
    db2: evening by late of db2 as group 1
    db3: evening by late of db3 as group 2

does_not_fall_back_to_backups_of_other_cluster:
  # The backups of db2 are missing. The data of another cluster must not be used instead.
  have:
    points: {night: {at: 1795899600, cluster: test1, nodes: {"0": [test1, 1, 0/9000000, []], "1": [test2, 1, 0/9000000, []], "2": [test3, 1, 0/9000000, []]}}}
    backups: &all {test1: &one {test: {at: 1795896000, lsn: 0/9000000, timeline: 1, bytes: 9}}, db2: gone, test2: *one, test3: *one}
  refused: [[RESTORE_BASE_BACKUP_MISSING, db2, evening, citus_restore_to]]

ignores_backup_taken_after_node_was_reinitialized:
  # db2 was reinitialized with the same repository, so its WAL positions started again.
  want: {to: noon}
  have:
    points: {evening: gone}
    backups: {db2: {late: gone, reinitialized: {at: 1795950000, lsn: 0/3000000, timeline: 1, bytes: 9}}}
  steps:
    db1: noon by early of db1 as group 0
    db2: noon by early of db2 as group 1
    db3: noon by early of db3 as group 2

maps_backup_to_replacement_host:
  want: {nodes: {db2: gone, db4: {address: 192.0.2.4, port: 5432, is_coordinator: false, stanza: db4}}}
  steps:
    db1: evening by late of db1 as group 0
    db3: evening by late of db3 as group 2
    db4: evening by late of db2 as group 1

maps_backups_to_hosts_of_other_environment:
  # The coordinator gets the coordinator's backup, whatever its position in the inventory.
  want:
    nodes:
      db1: gone
      db2: gone
      db3: gone
      test3: {address: 192.0.2.13, port: 5432, is_coordinator: false, stanza: test3}
      test1: {address: 192.0.2.11, port: 5432, is_coordinator: true, stanza: test1}
      test2: {address: 192.0.2.12, port: 5432, is_coordinator: false, stanza: test2}
  steps:
    test1: evening by late of db1 as group 0
    test3: evening by late of db2 as group 1
    test2: evening by late of db3 as group 2

prefers_own_cluster_in_shared_repository:
  # The latest restore point in the repository belongs to another cluster.
  have:
    points: {night: {at: 1795899600, cluster: test1, nodes: {"0": [test1, 1, 0/9000000, []], "1": [test2, 1, 0/9000000, []], "2": [test3, 1, 0/9000000, []]}}}
    backups: &all2 {test1: &one2 {test: {at: 1795896000, lsn: 0/9000000, timeline: 1, bytes: 9}}, test2: *one2, test3: *one2}
  steps:
    db1: evening by late of db1 as group 0
    db2: evening by late of db2 as group 1
    db3: evening by late of db3 as group 2

refuses_ambiguous_source_cluster:
  want:
    nodes:
      db1: gone
      new1: {address: 192.0.2.11, port: 5432, is_coordinator: true, stanza: new1}
  have:
    points: {night: {at: 1795899600, cluster: test1, nodes: {"0": [test1, 1, 0/9000000, []], "1": [test2, 1, 0/9000000, []], "2": [test3, 1, 0/9000000, []]}}}
    backups: &all3 {test1: &one3 {test: {at: 1795896000, lsn: 0/9000000, timeline: 1, bytes: 9}}, test2: *one3, test3: *one3}
  refused: [[RESTORE_SOURCE_AMBIGUOUS, citus_restore_source, db1, test1, citus_restore_to]]

refuses_invalid_time:
  want: {to: '2026-11-31 12:00'}
  refused: [[RESTORE_TIME_INVALID, '2026-11-31 12:00', citus_restore_to]]

refuses_named_point_without_base_backup_on_one_node:
  want: {to: evening}
  have: {points: {evening: {nodes: {"1": [db2, 2, 0/8000000, []]}}}}
  refused: [[RESTORE_BASE_BACKUP_MISSING, db2, evening, citus_restore_to]]

refuses_repository_without_restore_points:
  have: {points: {noon: gone, evening: gone}}
  refused: [[RESTORE_NO_POINTS, citus_restore_to]]

refuses_time_before_first_restore_point:
  want: {to: '2026-11-28 11:59'}
  refused: [[RESTORE_TIME_TOO_EARLY, '2026-11-28 11:59', noon, '2026-11-28 12:00:00 UTC', citus_restore_to]]

refuses_too_few_hosts:
  want: {nodes: {db3: gone}}
  refused: [[RESTORE_NODE_COUNT_MISMATCH, evening, [3, db1, db2, db3, 2, db1, db2], citus_restore_to]]

refuses_too_many_hosts:
  want: {nodes: {db4: {address: 192.0.2.4, port: 5432, is_coordinator: false, stanza: db4}}}
  refused: [[RESTORE_NODE_COUNT_MISMATCH, evening, [3, db1, db2, db3, 4, db1, db2, db3, db4], citus_restore_to]]

refuses_unknown_restore_point_name:
  want: {to: evning}
  refused: [[RESTORE_POINT_NOT_FOUND, [evning, evening], citus_restore_to]]

refuses_unknown_source_cluster:
  want: {source: prod1}
  refused: [[RESTORE_NO_POINTS, citus_restore_to]]

refuses_unreachable_repository:
  have: {repository_error: {code: BACKUP_REPOSITORY_UNREACHABLE, problem: timeout}}
  refused: [[BACKUP_REPOSITORY_UNREACHABLE, citus_restore_to, timeout]]

restores_named_source_cluster:
  want: {source: test1}
  have:
    points: {night: {at: 1795899600, cluster: test1, nodes: {"0": [test1, 1, 0/9000000, []], "1": [test2, 1, 0/9000000, []], "2": [test3, 1, 0/9000000, []]}}}
    backups: &all4 {test1: &one4 {test: {at: 1795896000, lsn: 0/9000000, timeline: 1, bytes: 9}}, test2: *one4, test3: *one4}
  steps:
    db1: night by test of test1 as group 0
    db2: night by test of test2 as group 1
    db3: night by test of test3 as group 2

selects_backup_by_lsn_despite_clock_skew:
  # The backup precedes the restore point, although its timestamp is later.
  want: {to: noon}
  have: {backups: {db2: {early: gone, late: {at: 1795867500, lsn: 0/3000000}}}}
  steps:
    db1: noon by early of db1 as group 0
    db2: noon by late of db2 as group 1
    db3: noon by early of db3 as group 2

selects_last_restore_point_before_requested_time:
  want: {to: '2026-11-28 18:59:59 +01:00'}
  steps:
    db1: noon by early of db1 as group 0
    db2: noon by early of db2 as group 1
    db3: noon by early of db3 as group 2

selects_restore_point_by_its_exact_time:
  # Backups newer than the restore point cannot be used.
  want: {to: '2026-11-28 12:00'}
  steps:
    db1: noon by early of db1 as group 0
    db2: noon by early of db2 as group 1
    db3: noon by early of db3 as group 2

selects_restore_point_by_name:
  want: {to: noon}
  steps:
    db1: noon by early of db1 as group 0
    db2: noon by early of db2 as group 1
    db3: noon by early of db3 as group 2

selects_restore_point_by_unix_timestamp:
  # YAML passes the timestamp as an integer.
  want: {to: 1795867200}
  steps:
    db1: noon by early of db1 as group 0
    db2: noon by early of db2 as group 1
    db3: noon by early of db3 as group 2

selects_restore_point_by_yaml_datetime:
  # YAML parses an unquoted time as a datetime.
  want: {to: 2026-11-28 12:00:00}
  steps:
    db1: noon by early of db1 as group 0
    db2: noon by early of db2 as group 1
    db3: noon by early of db3 as group 2

skips_backup_from_abandoned_timeline:
  # db2 left timeline 1 at 0/3000000. Later backups on timeline 1 are not part of its history.
  have: {points: {evening: {nodes: {"1": [db2, 2, 0/8000000, [[1, 0/3000000]]]}}}}
  steps:
    db1: evening by late of db1 as group 0
    db2: evening by early of db2 as group 1
    db3: evening by late of db3 as group 2

skips_backup_with_damaged_pages:
  have: {backups: {db2: {late: {error: true}}}}
  steps:
    db1: evening by late of db1 as group 0
    db2: evening by early of db2 as group 1
    db3: evening by late of db3 as group 2

uses_older_backup_of_one_node:
  # The latest backup of db2 has expired or has not been taken yet.
  have: {backups: {db2: {late: gone}}}
  steps:
    db1: evening by late of db1 as group 0
    db2: evening by early of db2 as group 1
    db3: evening by late of db3 as group 2
