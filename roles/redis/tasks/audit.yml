---
# The entry point of playbooks/redis_audit.yml.

- name: Validate the inventory
  ansible.builtin.import_tasks: validate.yml
  vars: {__cistern_operation: redis_audit}
  tags: [always]

- name: Read the users, the ACL log and the command statistics
  cistern.core.redis_audit:
    addresses: "{{ redis_bind }}"
    port: "{{ __redis_server.port }}"
    password: "{{ redis_password }}"
    rules: "{{ lookup('cistern.core.spec', 'redis.application_rules') }}"
  register: __redis_audited
  when: redis_deployment == cistern_target | default(redis_deployment, true)
  # The report lists unresponsive instances.
  ignore_errors: true
  ignore_unreachable: true
  tags: [redis, redis_audit]

- name: Print the audit report
  cistern.core.redis_audit_report:
    deployments: "{{ __redis_check.deployments }}"
    deployment: "{{ cistern_target | default('') }}"
    audited: __redis_audited
    json: "{{ redis_audit_json | default('') }}"
  run_once: true
  tags: [redis, redis_audit]
