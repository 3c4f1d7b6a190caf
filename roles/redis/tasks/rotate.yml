---
# The verb of playbooks/redis_rotate.yml, its first part: each server takes both passwords, and uses the new one itself. So does each one
# whose passwords differ from the inventory, since the run ends with redis.yml.

- name: Check the inventory, then the machines
  ansible.builtin.import_tasks: observe.yml
  tags: [always]

# playbooks/redis.yml gives it one, and would also refuse clients with an old password
- name: Refuse while a Sentinel is due a certificate
  ansible.builtin.assert:
    that: __redis_sentinel_certificates.reason ~ __redis_sentinel_certificates.client_reason == ''
    fail_msg: >-
      [REDIS_ROTATION_CERTIFICATE_PENDING]
      The Sentinel of {{ inventory_hostname }} needs a certificate, because
      {{ __redis_sentinel_certificates.reason or __redis_sentinel_certificates.client_reason }}. Restore the previous passwords, run
      playbooks/redis.yml, and then change them. Nothing was changed.
    quiet: true
  when: inventory_hostname in __redis_check.sentinels
  tags: [redis, redis_rotate]

- name: Lock the deployment
  ansible.builtin.import_tasks: lock.yml
  vars:
    __redis_lock_targets: "{{ [redis_rotate | default('')] + __redis_due.due.hosts }}"

- name: Accept the new passwords of the instances beside the old ones
  cistern.core.redis_password:
    conf: "{{ __redis_server.conf }}"
    addresses: "{{ redis_bind }}"
    port: "{{ __redis_server.port }}"
    password: "{{ redis_password }}"
    link_password: "{{ __redis_server.replication_password }}"
    default_user: "{{ redis_default_user | bool }}"
    users: "{{ __redis_instance.users }}"
  register: __redis_rotated
  when: inventory_hostname in __redis_check.instances
  tags: [redis, redis_rotate]

# after all of them accept it, so that a replica is refused by none
- name: Let the instances use the new one towards each other
  cistern.core.redis_password:
    phase: use
    conf: "{{ __redis_server.conf }}"
    addresses: "{{ redis_bind }}"
    port: "{{ __redis_server.port }}"
    password: "{{ redis_password }}"
    link_password: "{{ __redis_server.replication_password }}"
    default_user: "{{ redis_default_user | bool }}"
  when: "'use' in __redis_rotated.phases | default([])"
  tags: [redis, redis_rotate]

- name: Let the Sentinels accept both, and use that of the instances
  cistern.core.redis_sentinel:
    phase: change
    sentinel: "{{ __redis_sentinel }}"
  register: __redis_sentinel_rotated
  when: inventory_hostname in __redis_check.sentinels and __redis_sentinel_rollout.differs
  tags: [redis, redis_rotate]

- name: Refuse where the servers have these passwords alone
  ansible.builtin.assert:
    that: __redis_rotation.has_changes
    fail_msg: >-
      {{ '[REDIS_ROTATION_SERVERS_SKIPPED] --tags: leaves out the servers, which have to accept a new password before the applications get it; leave it out.'
         if __redis_rotated is undefined else
         '[REDIS_ROTATION_PASSWORD_UNCHANGED] redis_rotate: ' ~ redis_rotate
         ~ ' has the passwords of the inventory already, and no other ones; write a new one into its vault first.' }}
      No password was changed.
    quiet: true
  run_once: true
  tags: [always]

- name: Let the Sentinels use their own new password towards each other
  cistern.core.redis_sentinel:
    phase: rotate
    sentinel: "{{ __redis_sentinel }}"
  when: "'rotate' in __redis_sentinel_rotated.phases | default([])"
  tags: [redis, redis_rotate]

# before 6.2 a Sentinel knows one password, and reads it at its start: clients with the new one find this Sentinel, and those with the old
# one the others, who are enough for a failover
- name: Let one Sentinel take its new password where none takes two
  cistern.core.redis_sentinel:
    phase: restart
    sentinel: "{{ __redis_sentinel }}"
  when: >-
    __redis_sentinel_rotated.former | default(false) and __redis_sentinel_rotated.version is version('6.2', '<')
    and __redis_sentinel_rollout.is_first
  tags: [redis, redis_rotate]

- name: Note when the applications get the new ones
  ansible.builtin.set_fact:
    __redis_rotation_began: "{{ now().timestamp() }}"
    __redis_rotation_has_clients: "{{ __redis_rotation.affects_clients }}"
  tags: [always]
