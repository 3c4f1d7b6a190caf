---
# Installs the packages in __redis_apt.missing: on a new host, redis-server, redis-tools and python3-redis.
# One instance does so for its machine. After an upgrade, a rolling restart starts the new version.

# The packaged configuration has no password, so a unit is enabled only after it has been configured. A package applies
# presets only at its first installation, which leaves existing servers alone.
- name: Keep new packages from enabling their services
  cistern.core.managed_files:
    files:
      - path: /run/systemd/system-preset/00-cistern-redis.preset
        owner: root
        group: root
        mode: "0644"
        content: |
          disable {{ redis_flavor }}-server.service
          disable {{ redis_flavor }}-sentinel.service
  changed_when: false
  when: __redis_apt.missing != [] and not ansible_check_mode

- name: Install the Redis packages
  ansible.builtin.apt:
    name: "{{ __redis_apt.missing }}"
    # "present" would ignore a changed pin.
    state: "{{ 'latest' if redis_version else 'present' }}"
    update_cache: true
    cache_valid_time: "{{ 3600 if __redis_apt.has_current_lists else 0 }}"
    # Unattended upgrades hold the lock for several minutes.
    lock_timeout: 600
    install_recommends: false
    allow_change_held_packages: true
  # The server must not start with the package's default configuration.
  environment: {SYSTEMD_OFFLINE: "1"}
  when: __redis_apt.missing != [] and (not ansible_check_mode or __redis_apt.unknown_reason == '')

- name: Remove the temporary systemd preset
  ansible.builtin.file:
    path: /run/systemd/system-preset/00-cistern-redis.preset
    state: absent
  changed_when: false
  when: __redis_apt.missing != [] and not ansible_check_mode
