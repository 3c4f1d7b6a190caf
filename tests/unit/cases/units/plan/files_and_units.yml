already_removed_unit_needs_no_steps:
  want:
    files:
      /etc/systemd/system/a.timer: {absent: true}
    units: {a.timer: {absent: true}}
  have:
    files: {/etc/systemd/system/a.timer: null}
    units: {a.timer: {load: not-found, active: inactive, enabled: ''}}
  steps: []

changed_file_restarts_only_its_unit:
  have: {files: {/etc/systemd/system/a.service: {text: another}}}
  steps:
    - [FILE_WRITE, /etc/systemd/system/a.service]
    - UNIT_DAEMON_RELOAD
    - [UNIT_RESTART, a.service]

changed_sysusers_file_creates_users:
  have: {files: {/etc/sysusers.d/a.conf: {text: another}}}
  steps:
    - [FILE_WRITE, /etc/sysusers.d/a.conf]
    - UNIT_CREATE_USERS

converged_units_need_no_steps:
  steps: []

creates_missing_user:
  have: {users: []}
  steps:
    - UNIT_CREATE_USERS

creates_users_when_one_of_two_is_missing:
  want: {users: [a, b]}
  have: {users: [a]}
  steps:
    - UNIT_CREATE_USERS

does_not_stop_absent_unit_that_is_failed_and_disabled:
  want: {units: {a.timer: {absent: true}}}
  have: {units: {a.timer: {active: failed, enabled: disabled}}}
  steps: []

enabling_running_unit_skips_readiness_wait:
  # The unit already runs with its current files.
  want:
    units: {a.service: {ready: a port}}
  have: {units: {a.service: {enabled: disabled}}}
  steps:
    - [UNIT_ENABLE, a.service]

file_written_at_reload_time_needs_no_reload:
  # Both a reload and a start count as having read the file.
  want:
    units:
      a.service: {reloads: [/etc/a.yml, /etc/gone.yml]}
      a.timer: {reloads: [/etc/b.yml]}
  have:
    files:
      /etc/a.yml: {kind: file, text: x, owner: root, group: root, mode: '0644', mtime: 400}
      /etc/b.yml: {kind: file, text: x, owner: root, group: root, mode: '0644', mtime: 200}
      /etc/gone.yml: null
    reload_times: {a.service: 400, a.timer: 0}
  steps: []

file_written_at_start_time_needs_no_restart:
  have: {files: {/etc/systemd/system/a.service: {mtime: 200}}}
  steps: []

first_run_installs_and_starts_units:
  have:
    files: {/etc/sysusers.d/a.conf: null, /etc/systemd/system/a.service: null, /etc/systemd/system/a.timer: null}
    users: []
    units:
      a.service: {load: not-found, active: inactive, enabled: '', activated: 0}
      a.timer: {load: not-found, active: inactive, enabled: '', activated: 0}
  steps:
    - [FILE_WRITE, /etc/sysusers.d/a.conf]
    - [FILE_WRITE, /etc/systemd/system/a.service]
    - [FILE_WRITE, /etc/systemd/system/a.timer]
    - UNIT_CREATE_USERS
    - UNIT_DAEMON_RELOAD
    - [UNIT_START, a.service]
    - [UNIT_ENABLE, a.service]
    - [UNIT_START, a.timer]
    - [UNIT_ENABLE, a.timer]

keeps_declared_file_during_cleanup:
  want:
    files:
      /etc/systemd/system/b.timer:
        {path: /etc/systemd/system/b.timer, content: x, owner: root, group: root, mode: '0644', absent: false}
  have:
    files: {/etc/systemd/system/b.timer: {kind: file, text: x, owner: root, group: root, mode: '0644', mtime: 100}}
    removable: [/etc/systemd/system/b.timer, /etc/c.yml]
  steps:
    - [FILE_REMOVE, /etc/c.yml]

leaves_activating_unit_alone:
  have: {units: {a.timer: {active: activating}}}
  steps: []

leaves_reloading_unit_alone:
  have: {units: {a.timer: {active: reloading}}}
  steps: []

reloads_unit_for_reloadable_file:
  want:
    files:
      /etc/a.yml: {path: /etc/a.yml, content: x, owner: root, group: root, mode: '0644', absent: false}
    units: {a.service: {reloads: [/etc/a.yml], ready: a port}}
  have:
    files: {/etc/a.yml: {kind: file, text: another, owner: root, group: root, mode: '0644', mtime: 100}}
  steps:
    - [FILE_WRITE, /etc/a.yml]
    - [UNIT_RELOAD, a.service]
    - [UNIT_WAIT_READY, a.service]

reloads_unit_whose_runtime_state_is_lost:
  have: {failing_check: [a.service]}
  steps:
    - [UNIT_RELOAD, a.service]

removing_file_from_directory_restarts_or_reloads_unit:
  # Each unit reads a whole directory.
  want:
    units: {a.service: {files: [/etc/a.d]}, a.timer: {reloads: [/etc/b.d]}}
  have:
    removable: [/etc/a.d/old.yml, /etc/b.d/old.yml]
  steps:
    - [FILE_REMOVE, /etc/a.d/old.yml]
    - [FILE_REMOVE, /etc/b.d/old.yml]
    - [UNIT_RESTART, a.service]
    - [UNIT_RELOAD, a.timer]

renames_unmanaged_files_before_overwriting:
  # Files that existed before the first run are preserved.
  have:
    backup_paths:
      /etc/systemd/system/a.service: /etc/systemd/system/a.service.before-cistern
      /etc/theirs.yml: /etc/theirs.yml.before-cistern-2
    files:
      /etc/systemd/system/a.service: {text: theirs}
      /etc/systemd/system/a.timer: null
    removable: [/etc/theirs.yml]
  steps:
    - [FILE_RENAME, [/etc/systemd/system/a.service, /etc/systemd/system/a.service.before-cistern]]
    - [FILE_RENAME, [/etc/theirs.yml, /etc/theirs.yml.before-cistern-2]]
    - [FILE_WRITE, /etc/systemd/system/a.service]
    - [FILE_WRITE, /etc/systemd/system/a.timer]
    - UNIT_DAEMON_RELOAD
    - [UNIT_RESTART, a.service]
    - [UNIT_RESTART, a.timer]

restart_makes_reload_unnecessary:
  want:
    units: {a.service: {reloads: [/etc/a.yml], ready: a port}}
  have:
    files:
      /etc/systemd/system/a.service: {mtime: 201}
      /etc/a.yml: {kind: file, text: x, owner: root, group: root, mode: '0644', mtime: 500}
  steps:
    - [UNIT_RESTART, a.service]
    - [UNIT_WAIT_READY, a.service]

resumes_run_interrupted_before_reload:
  want:
    units:
      a.service: {reloads: [/etc/a.yml]}
      a.timer: {reloads: [/etc/b.yml]}
  have:
    files:
      /etc/a.yml: {kind: file, text: x, owner: root, group: root, mode: '0644', mtime: 401}
      /etc/b.yml: {kind: file, text: x, owner: root, group: root, mode: '0644', mtime: 201}
    reload_times: {a.service: 400, a.timer: 0}
  steps:
    - [UNIT_RELOAD, a.service]
    - [UNIT_RELOAD, a.timer]

resumes_run_interrupted_before_restart:
  have: {files: {/etc/systemd/system/a.service: {mtime: 300}}, units: {a.service: {needs_daemon_reload: true}}}
  steps:
    - UNIT_DAEMON_RELOAD
    - [UNIT_RESTART, a.service]

starts_and_enables_manually_stopped_unit:
  have: {units: {a.timer: {active: inactive, enabled: disabled}}}
  steps:
    - [UNIT_START, a.timer]
    - [UNIT_ENABLE, a.timer]

starts_failed_unit:
  have: {units: {a.timer: {active: failed}}}
  steps:
    - [UNIT_START, a.timer]

stops_absent_unit_that_is_still_enabled:
  want: {units: {a.timer: {absent: true}}}
  have: {units: {a.timer: {active: inactive, enabled: enabled}}}
  steps:
    - [UNIT_STOP, a.timer]

stops_and_removes_absent_unit:
  want:
    files:
      /etc/systemd/system/a.timer: {absent: true}
    units: {a.timer: {absent: true}}
  steps:
    - [UNIT_STOP, a.timer]
    - [FILE_REMOVE, /etc/systemd/system/a.timer]
    - UNIT_DAEMON_RELOAD

stops_and_removes_obsolete_timer:
  # For example the timer of a key family that is no longer warmed.
  have:
    removable: [/etc/systemd/system/a.timer, /etc/systemd/system/b.timer]
    units: {b.timer: {load: loaded, active: active, enabled: enabled, activated: 1}}
  steps:
    - [UNIT_STOP, b.timer]
    - [FILE_REMOVE, /etc/systemd/system/b.timer]
    - UNIT_DAEMON_RELOAD

stops_inactive_obsolete_unit_only_if_enabled:
  have:
    removable: [/etc/systemd/system/b.timer, /etc/systemd/system/c.timer]
    units:
      b.timer: {load: loaded, active: failed, enabled: disabled, activated: 1}
      c.timer: {load: loaded, active: inactive, enabled: enabled, activated: 1}
  steps:
    - [UNIT_STOP, c.timer]
    - [FILE_REMOVE, /etc/systemd/system/b.timer]
    - [FILE_REMOVE, /etc/systemd/system/c.timer]
    - UNIT_DAEMON_RELOAD

stops_obsolete_timer_before_its_service:
  # The timer could start the inactive service at any time. The timer is stopped only once.
  want:
    units: {b.timer: {name: b.timer, files: [], reloads: [], ready: "", absent: true}}
  have:
    removable: [/etc/systemd/system/b.service, /etc/systemd/system/b.timer]
    units:
      b.service: {load: loaded, active: inactive, enabled: static, activated: 1}
      b.timer: {load: loaded, active: active, enabled: enabled, activated: 1}
  steps:
    - [UNIT_STOP, b.timer]
    - [UNIT_STOP, b.service]
    - [FILE_REMOVE, /etc/systemd/system/b.service]
    - [FILE_REMOVE, /etc/systemd/system/b.timer]
    - UNIT_DAEMON_RELOAD

stops_job_of_removed_timer_before_removing_its_template: &template
  # A running job would write its results again after the run has removed them.
  want:
    files:
      /etc/systemd/system/b@.service:
        {path: /etc/systemd/system/b@.service, content: x, owner: root, group: root, mode: '0644', absent: true}
    units: {b@x.timer: {name: b@x.timer, files: [], reloads: [], ready: "", absent: true}}
  have: &scheduled
    files: {/etc/systemd/system/b@.service: {kind: file, text: x, owner: root, group: root, mode: '0644', mtime: 100}}
    units: {b@x.timer: {load: loaded, active: active, enabled: enabled, activated: 1}}
    running_leftovers: [b@x.service, b@without-timer.service]
  steps:
    - [UNIT_STOP, b@x.timer]
    - [UNIT_STOP, b@x.service]
    - [UNIT_STOP, b@without-timer.service]
    - [FILE_REMOVE, /etc/systemd/system/b@.service]
    - UNIT_DAEMON_RELOAD

stops_job_that_its_timer_can_start_after_the_inspection:
  <<: *template
  have: {<<: *scheduled, running_leftovers: []}
  steps:
    - [UNIT_STOP, b@x.timer]
    - [UNIT_STOP, b@x.service]
    - [FILE_REMOVE, /etc/systemd/system/b@.service]
    - UNIT_DAEMON_RELOAD

stops_job_of_removed_timer_before_removing_its_service:
  want:
    files: {/etc/systemd/system/a.service: {absent: true}}
    units: {a.timer: {absent: true}, a.service: {name: b.service, files: []}}
  have:
    units: {b.service: {load: loaded, active: active, enabled: enabled, activated: 200}}
    running_leftovers: [a.service]
  steps:
    - [UNIT_STOP, a.timer]
    - [UNIT_STOP, a.service]
    - [FILE_REMOVE, /etc/systemd/system/a.service]
    - UNIT_DAEMON_RELOAD

runs_cleanup_of_interrupted_job_before_removing_its_files: &cleanup
  want:
    files: {/etc/systemd/system/a.service: {absent: true}}
    units: {a.service: {name: b.service, files: []}}
  have: &interrupted
    files: {/etc/systemd/system/a.service: {text: "[Unit]\nOnFailure=clean.service\n"}}
    units: {b.service: {load: loaded, active: active, enabled: enabled, activated: 200}}
    running_leftovers: [a.service]
  steps:
    - [UNIT_STOP, a.service]
    - [UNIT_CLEAN_UP, clean.service]
    - [FILE_REMOVE, /etc/systemd/system/a.service]
    - UNIT_DAEMON_RELOAD

lets_running_cleanup_finish:
  <<: *cleanup
  have: {<<: *interrupted, running_leftovers: [clean.service]}
  steps: [[UNIT_CLEAN_UP, clean.service], [FILE_REMOVE, /etc/systemd/system/a.service], UNIT_DAEMON_RELOAD]

runs_no_cleanup_without_a_running_job:
  <<: *cleanup
  have: {<<: *interrupted, running_leftovers: []}
  steps: [[FILE_REMOVE, /etc/systemd/system/a.service], UNIT_DAEMON_RELOAD]

lets_job_finish_when_only_its_timer_is_removed:
  want: {units: {b@x.timer: {name: b@x.timer, files: [], reloads: [], ready: "", absent: true}}}
  have:
    units: {b@x.timer: {load: loaded, active: active, enabled: enabled, activated: 1}}
  steps:
    - [UNIT_STOP, b@x.timer]

waits_for_crash_looping_unit:
  # A rerun must fail again while the unit keeps exiting.
  want: {units: {a.service: {ready: 'http://127.0.0.1:9/'}}}
  have: {crash_looping: [a.service]}
  steps:
    - [UNIT_WAIT_READY, a.service]
