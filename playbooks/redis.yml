---
# Redis on the hosts of the group `redis`, Sentinel where a deployment has it: installed, configured, changed while it
# runs, proven.
#
#   ansible-playbook -i inventories/<environment> playbooks/redis.yml
#
# A second run changes nothing, whoever is primary by then. Variables: docs/reference/redis.md.
# Tags: redis, redis_install, redis_configure, redis_sentinel. The checks run with every tag.

# all of them before anything is changed anywhere; the plays that follow go on with those where something differs
- name: Redis and Sentinel, observed
  # an inventory may have a database alone, and then nothing is to be done here
  hosts: >-
    {{ hostvars | default({}) | cistern.core.site_due('redis:redis_sentinel' if 'redis_sentinel' in groups
       else 'redis' if 'redis' in groups or 'citus' not in groups else 'all:!all', groups) }}
  become: true
  gather_facts: false
  vars:
    __redis_health: >-
      {{ none if __health_is_stated_later | default(false) or 'health' in ansible_skip_tags
         else health_strict | default(false) | bool }}
    # the rules of a machine are observed with its servers
    __redis_has_doors: >-
      {{ 'machines' in __firewall_check | default({}) and __firewall_doors != [] and __firewall_machine.is_owner }}
  tasks:
    - name: Validate the inventory of the firewall, where there is one
      ansible.builtin.import_role: {name: firewall, tasks_from: validate, rolespec_validate: false}
      when: (hostvars | cistern.core.firewall_due(groups, ['redis', 'redis_sentinel'])) != 'all:!all'
      tags: [always]

    - name: Validate the inventory, and observe the machines
      ansible.builtin.import_role:
        name: redis
        tasks_from: observe
        # the role's own check says the same and more, of all hosts at once
        rolespec_validate: false
      tags: [always]

- name: Lock the deployments that need changes
  hosts: "{{ hostvars | default({}) | cistern.core.redis_due(['hosts']) }}"
  become: true
  gather_facts: false
  tasks:
    - name: Lock the deployments
      ansible.builtin.include_role: {name: redis, tasks_from: lock, rolespec_validate: false}
      tags: [always]

- name: Firewall
  ansible.builtin.import_playbook: firewall.yml
  vars: {__firewall_of: [redis, redis_sentinel]}
  tags: [redis]

- name: Redis
  hosts: "{{ hostvars | default({}) | cistern.core.redis_due(['instances'], ['redis'] | select('in', groups)) }}"
  become: true
  gather_facts: false
  tasks:
    # included, so that a run without such a host does not load it; what it includes has tags of its own
    - name: Converge every instance
      ansible.builtin.include_role:
        name: redis
        tasks_from: converge
        rolespec_validate: false
      tags: [always]

- name: Sentinel
  hosts: "{{ hostvars | default({}) | cistern.core.redis_due(['sentinels', 'instances'], ['redis', 'redis_sentinel'] | select('in', groups)) }}"
  become: true
  gather_facts: false
  tasks:
    - name: Converge every Sentinel
      ansible.builtin.include_role:
        name: redis
        tasks_from: sentinel
        rolespec_validate: false
      tags: [always]

- name: Check the deployments that were changed or unavailable
  hosts: "{{ hostvars | default({}) | cistern.core.redis_due(['verify']) }}"
  become: true
  gather_facts: false
  tasks:
    - name: Check the deployment
      ansible.builtin.include_role: {name: redis, tasks_from: verify, rolespec_validate: false}
      tags: [always, health]

# a run that went on with nobody has stated it with its verdict
- name: Health
  ansible.builtin.import_playbook: health.yml
  vars: {__health_is_stated: "{{ hostvars | default({}) | cistern.core.redis_health_stated }}"}
