---
# Validates the variables of the whole inventory, and prints what it checked. Contacts no host unless variables use facts.
#
#   ansible-playbook -i inventories/<environment> cistern.core.validate
#
# Use it in CI. site.yml also validates against each host's memory, packages and servers. A setting that only the server can
# verify causes a warning here. Page: docs/integration/awx-ci.md.
# Tags: validate.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [redis, citus]}

- name: Validate the inventory
  # A regular expression, because an inventory may lack some of these groups.
  hosts: ~^(redis|redis_sentinel|citus|citus_etcd|monitoring|app)$
  gather_facts: false
  run_once: true
  tags: [always, validate]
  vars:
    __validate_has: "{{ lookup('cistern.core.spec', 'preflight.groups') }}"
  tasks:
    # Each `always` section runs after a failure too, so that one run reports the errors of all roles.
    # None may start with a block, which ansible-core 2.16 skips after a task with run_once has failed.
    - name: Validate the variables
      block:
        - name: Validate the servers and their clients
          block:
            - name: Validate the servers
              block:
                - name: Validate Redis and its caches
                  block:
                    - name: Validate the Redis variables
                      cistern.core.redis_check: {offline: true}
                      register: __redis_check
                      when: __validate_has.redis
                  always:
                    - name: Validate the cache variables
                      cistern.core.cache_check: {hash_tags: true}
                      register: __cache_check
                      when: __validate_has.redis
              always:
                - name: Validate the Citus variables
                  cistern.core.citus_check:
                  register: __citus_check
                  when: __validate_has.citus

            # This task needs valid servers.
            - name: Validate the variables of the .env files
              ansible.builtin.assert:
                that: __validate_errors == []
                fail_msg: "[APP_ENV_INVALID] The variables for the .env file have errors.\n- {{ __validate_errors | join('\n- ') }}"
                quiet: true
              vars: {__validate_errors: "{{ lookup('cistern.core.spec', 'validation.env_errors') }}"}
              when: __validate_has.app
          always:
            - name: Validate the monitoring variables
              cistern.core.monitoring_check:
              when: __validate_has.monitoring
      always:
        - name: Validate the firewall variables
          cistern.core.firewall_check:

    - name: Report what was checked
      ansible.builtin.debug:
        msg: "{{ lookup('cistern.core.spec', 'validation.summary') }}"
