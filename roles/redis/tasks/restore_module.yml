---
# Lists the backups if __redis_restore_selector is empty. Otherwise the primary, or the first node of a cluster, restores one.

- name: Restore | {{ __redis_restore_action | default('Restore the backup') }}
  cistern.core.redis_restore:
    deployment: "{{ __redis_restore_deployment }}"
    unit: "{{ __redis_backup_unit }}"
    state: "/var/lib/cistern/redis-backup/{{ __redis_name }}"
    backup: "{{ __redis_restore_selector | default(redis_restore_from) | default('') }}"
    listings: "{{ __redis_restore_listings | default(none) }}"
    source: "{{ __redis_restore_source }}"
    series: "{{ redis_restore_source | default(redis_deployment, true) }}"
    only: "{{ __redis_restore_chosen.only }}"
    without: "{{ __redis_restore_chosen.without }}"
    password: "{{ redis_password }}"
    sentinel_password: "{{ __redis_sentinel_password if __redis_is_replicated else '' }}"
    confirm: "{{ cistern_confirm | default([]) }}"
  register: __redis_restored
