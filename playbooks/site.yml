---
# Everything that Cistern provisions, on every host of the inventory.
#
#   ansible-playbook -i inventories/<environment> playbooks/site.yml
#   ... --check --diff      prints what a run would do, and is the drift report
#   ... --limit <host>      one host; the check still looks at all hosts of its machine
#
# Tags: those of redis.yml and redis_backup.yml and citus.yml and cache.yml and monitoring.yml, such as redis, redis_configure, citus, citus_tables.
# The checks run with every tag.

# The whole inventory before the first host is contacted: a mistake in what comes last must not be found when the rest has been
# changed. Then one question to a machine for everything that runs there, and the plays that follow leave alone those on which
# nothing differs.
- name: The inventory and the machines
  hosts: "{{ ['redis', 'redis_sentinel', 'citus', 'monitoring'] | select('in', groups) | join(':') or 'redis' }}"
  become: true
  gather_facts: false
  vars:
    # the roles know the answer by this name
    __redis_observed: "{{ __observed }}"
    # Before the first Citus play, a missing CA counts as drift.
    __cache_ca_may_be_missing: true
    __site_is_redis: "{{ inventory_hostname in groups.redis | default([]) }}"
    __site_is_citus: "{{ inventory_hostname in groups.citus | default([]) }}"
    __site_doors: "{{ __firewall_check.machines[inventory_hostname].doors | default([]) }}"
    __site_has:
      packages: "{{ __site_is_redis }}"
      instance: "{{ __site_is_redis }}"
      sentinel: "{{ inventory_hostname in (__redis_check | default({})).sentinels | default([]) }}"
      node: "{{ __site_is_citus }}"
      cluster: "{{ __site_is_citus and __citus_observes_cluster }}"
      tables: "{{ __site_is_citus and __citus_observes_tables }}"
      cache: "{{ __site_is_redis }}"
      backup: "{{ __site_is_redis and __redis_is_backed_up }}"
      backup_left: "{{ __site_is_redis and not __redis_is_backed_up }}"
      node_backup: "{{ __site_is_citus and __citus_is_backed_up }}"
      exporters: "{{ 'monitoring' in groups and __monitoring_machine.is_owner }}"
      firewall: "{{ __site_doors != [] and __firewall_machine.is_owner }}"
      firewall_left: "{{ __site_doors == [] }}"
  tasks:
    - name: Validate the inventory of Redis
      ansible.builtin.import_role: {name: redis, tasks_from: validate, rolespec_validate: false}
      when: "'redis' in groups"
      tags: [always]

    - name: Validate the key families of the caches
      ansible.builtin.import_role: {name: cache, tasks_from: validate, rolespec_validate: false}
      when: "'redis' in groups"
      tags: [always]

    - name: Validate the inventory of Citus
      ansible.builtin.import_role: {name: citus, tasks_from: validate, rolespec_validate: false}
      when: "'citus' in groups"
      tags: [always]

    - name: Validate the inventory of monitoring
      ansible.builtin.import_role: {name: monitoring, tasks_from: validate, rolespec_validate: false}
      when: "'monitoring' in groups"
      tags: [always]

    - name: Validate the inventory of the firewall
      ansible.builtin.import_role: {name: firewall, tasks_from: validate, rolespec_validate: false}
      tags: [always]

    - name: Observe the machine, and whether anything differs
      cistern.core.observe:
        packages: __redis_packages if __site_has.instance else __redis_sentinel_packages if __site_has.sentinel else []
        files: __redis_observed_files if __site_has.instance or __site_has.sentinel else []
        claims: (__redis_check | default({})).claims[inventory_hostname] | default({})
        has: __site_has
        instance: __redis_instance_args
        sentinel: __redis_sentinel_args
        node: __citus_node_args
        cluster: __citus_cluster_args
        tables: __citus_tables_args
        cache: __cache_units_args
        backup: __redis_backup_units_args
        node_backup: __citus_backup_units_args
        exporters: dict(__monitoring_units_args, **__monitoring_waits)
        firewall: __firewall_units_args
        due:
          packages: __redis_due_args.instance
          instance: __redis_due_args.instance
          sentinel: __redis_due_args.sentinel
          node: __citus_due_args
          cache: "{'has_files': __cache_warm_from_files != []}"
          backup: {}
          backup_left: {unit: "{{ __redis_backup_unit }}"}
          exporters: {}
          firewall: {}
          firewall_left: {}
      register: __observed
      check_mode: false
      tags: [always]

    - name: Validate the inventory of Redis against the machines
      cistern.core.redis_check: {machines: true, observed: __observed}
      run_once: true
      check_mode: false
      when: "'redis' in groups"
      tags: [always]

    - name: Validate the inventory of Citus against the machines
      cistern.core.citus_check: {machines: true, observed: __observed, confirm: "{{ cistern_confirm | default([]) }}"}
      run_once: true
      check_mode: false
      when: "'citus' in groups"
      tags: [always]

- name: Lock the deployments that need changes
  hosts: "{{ hostvars | default({}) | cistern.core.site_due(['redis', 'redis_sentinel', 'citus'] | select('in', groups) | join(':') or 'all:!all', groups) }}"
  become: true
  gather_facts: false
  tasks:
    - name: Lock the Redis deployments
      ansible.builtin.include_role: {name: redis, tasks_from: lock, rolespec_validate: false}
      vars:
        __redis_lock_targets: "{{ ansible_play_hosts_all }}"
      when: "'redis' in groups"
      run_once: true
      tags: [always]

    - name: Lock the Citus cluster
      ansible.builtin.include_role: {name: citus, tasks_from: lock, rolespec_validate: false}
      when: groups.citus | default([]) | intersect(ansible_play_hosts_all) != []
      run_once: true
      tags: [always]

# before a host that joins speaks to the others
- name: Firewall
  ansible.builtin.import_playbook: firewall.yml

- name: Redis
  ansible.builtin.import_playbook: redis.yml
  vars: {__health_is_stated_later: true}

- name: Backups of Redis
  ansible.builtin.import_playbook: redis_backup.yml
  vars: {__health_is_stated_later: true}

- name: Citus
  ansible.builtin.import_playbook: citus.yml
  vars: {__health_is_stated_later: true}

# Cache warming needs the CA that the Citus play creates.
- name: Cache
  ansible.builtin.import_playbook: cache.yml
  vars: {__health_is_stated_later: true}

- name: Monitoring
  ansible.builtin.import_playbook: monitoring.yml
  vars: {__health_is_stated_later: true}

- name: Health
  ansible.builtin.import_playbook: health.yml
