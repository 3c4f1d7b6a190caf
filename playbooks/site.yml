---
# Provisions the whole data tier: firewall, Redis, Sentinel, backups, Citus, cache jobs and monitoring.
#
#   ansible-playbook -i inventories/<environment> cistern.core.site
#   ... --check --diff      reports drift and changes nothing
#   ... --limit <host>      changes one host; validation still covers all hosts
#
# It validates all variables, inspects each host once, and runs the roles only where they have changes to make.
# Tags: firewall, redis, redis_install, redis_configure, redis_sentinel, redis_backup, citus, citus_install, citus_configure,
# citus_topology, citus_tables, citus_backup, cache, cache_install, monitoring, redis_proxy, citus_proxy.
# Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [redis, citus]}

- name: Provision Redis, Citus, the firewall and monitoring
  # A regular expression, because an inventory may lack some of these groups.
  hosts: ~^(redis|redis_sentinel|citus|citus_etcd|monitoring)$
  become: true
  gather_facts: false
  vars:
    ansible_pipelining: true
    __cistern_in_site: true
    __cistern_updates_proxies: true
    __site_has: "{{ lookup('cistern.core.spec', 'preflight.groups') }}"
  tasks:
    - name: Validate the inventory and inspect the hosts
      tags: [always]
      check_mode: false
      block:
        - name: Validate the Redis variables
          cistern.core.redis_check:
          register: __redis_check
          run_once: true
          when: __site_has.redis

        - name: Validate the cache variables
          cistern.core.cache_check:
          register: __cache_check
          run_once: true
          when: __site_has.redis

        - name: Validate the Citus variables
          cistern.core.citus_check:
          register: __citus_check
          run_once: true
          when: __site_has.citus

        - name: Validate the monitoring variables
          cistern.core.monitoring_check:
          register: __monitoring_check
          run_once: true
          when: __site_has.monitoring

        - name: Validate the firewall variables
          cistern.core.firewall_check:
          register: __firewall_check
          run_once: true

        - name: Inspect the host
          cistern.core.observe:
            requests: "{{ lookup('cistern.core.spec', 'site.observations') }}"
          register: __observed

        - name: Compare the Redis variables with the current state of the hosts
          cistern.core.redis_check: {machines: true, observed: __observed}
          register: __site_redis_plan
          run_once: true
          when: __site_has.redis

        - name: Compare the Citus variables with the current state of the hosts
          cistern.core.citus_check: {machines: true, observed: __observed}
          run_once: true
          when: __site_has.citus

        - name: Fail if a host would refuse the changes to its firewall or monitoring services
          ansible.builtin.fail:
            msg: "{{ __site_refusals }}"
          vars: {__site_refusals: "{{ lookup('cistern.core.spec', 'site.refusals') }}"}
          run_once: true
          when: __site_refusals != ''

        - name: Select the hosts that need changes
          ansible.builtin.set_fact:
            __site_hosts: "{{ lookup('cistern.core.spec', 'site.changing_hosts') }}"
          run_once: true

    - name: Apply the roles to the hosts that need changes
      ansible.builtin.include_tasks: tasks/apply_roles.yml
      when: __site_hosts != {}
      tags: [always]

    - name: Report health problems and the run summary
      ansible.builtin.import_role: {name: cistern.core.health, rolespec_validate: false}
      tags: [always, health]

- name: Update the Redis proxies
  ansible.builtin.import_playbook: plays/update_proxies.yml

- name: Update the Citus proxies
  ansible.builtin.import_playbook: plays/update_citus_proxies.yml
