new_restore_supersedes_one_that_only_fetched_its_backup:
  # Fetching has not affected clients, so another restore point can still be chosen.
  have: {journals: {db1: {state: fetched, point: noon}, db2: {state: done, point: noon}}}
  steps:
    db1: evening by late of db1 as group 0
    db2: evening by late of db2 as group 1
    db3: evening by late of db3 as group 2

refuses_other_point_during_interrupted_rollback:
  want: {to: noon}
  have: {journals: {db2: {state: replaced, point: former}}}
  refused:
    - [RESTORE_IN_PROGRESS, citus_restore_to, previous]

refuses_other_point_while_restore_is_in_progress:
  want: {to: evening}
  have: {journals: {db2: {state: replaced, point: noon}}}
  refused: [[RESTORE_IN_PROGRESS, noon, citus_restore_to]]

refuses_reserved_name_former:
  want: {to: former}
  refused:
    - [VAR_INVALID_CHOICE, citus_restore_to, former, previous]

refuses_latest_once_a_node_admits_clients_again:
  have: {journals: {db1: {state: done, point: noon}, db2: {state: replaced, point: noon}}}
  refused:
    - [RESTORE_IN_PROGRESS, noon]

resumes_fetched_restore_without_repository:
  want: {to: noon}
  have:
    repository_error: {code: BACKUP_REPOSITORY_UNREACHABLE, problem: timeout}
    journals: {db1: {state: fetched, point: noon}, db2: {state: closed, point: noon}, db3: {state: done, point: noon}}
  steps: {db1: noon as it is there, db2: noon as it is there, db3: noon as it is there}

resumes_interrupted_restore_despite_newer_point:
  # A node that was still running created a newer restore point in the meantime.
  have: {journals: {db1: {state: fetched, point: noon}, db2: {state: closed, point: noon}}}
  steps:
    db1: noon by early of db1 as group 0
    db2: noon by early of db2 as group 1
    db3: noon by early of db3 as group 2

resumes_interrupted_rollback:
  have: {journals: {db2: {state: replaced, point: former}}}
  steps: {db1: former data, db2: former data, db3: former data}

resumes_restore_with_same_requested_time:
  want: {to: 2026-11-28 12:30}
  have: {journals: {db1: {state: closed, point: noon}}}
  steps:
    db1: noon by early of db1 as group 0
    db2: noon by early of db2 as group 1
    db3: noon by early of db3 as group 2

refuses_undo_without_a_finished_restore:
  want: {to: previous}
  refused:
    - [RESTORE_PREVIOUS_DATA_MISSING, db1]
    - [RESTORE_PREVIOUS_DATA_MISSING, db2]
    - [RESTORE_PREVIOUS_DATA_MISSING, db3]

resumed_restore_does_not_reuse_an_older_restore_to_the_same_point:
  want: {to: noon}
  have:
    journals:
      db1: {state: done, point: noon, id: 1}
      db2: {state: closed, point: noon, id: 2}
      db3: {state: closed, point: noon, id: 2}
  steps:
    db1: noon by early of db1 as group 0
    db2: noon by early of db2 as group 1
    db3: noon by early of db3 as group 2

refuses_latest_if_the_last_restore_has_replaced_its_data:
  have: {journals: {db1: &restored {state: done, point: noon, finished_at: 1795900000, has_run_ended: true}, db2: *restored, db3: *restored}}
  refused: [[RESTORE_LATEST_REPLACED, evening, noon]]
