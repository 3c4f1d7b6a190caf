---
# The last play of redis.yml, cache.yml, citus.yml, monitoring.yml and site.yml. It reports the problems found during the run, and
# fails on critical ones. It contacts no host: use playbooks/doctor.yml for a separate health check.
#
#   ansible-playbook -i inventories/<environment> playbooks/health.yml
#   ... playbooks/site.yml -e health_strict=true     also fails on warnings
#
# Variables: docs/reference/health.md. Tags: health. It runs with every tag.

- name: Health
  # in site.yml once, after everything
  hosts: "{{ 'all:!all' if __health_is_stated_later | default(false) or __health_is_stated | default(false) else 'all' }}"
  gather_facts: false
  tasks:
    - name: Report health problems
      ansible.builtin.import_role:
        name: health
        # one variable, and a worker for each host that the check would cost
        rolespec_validate: false
      tags: [always, health]
