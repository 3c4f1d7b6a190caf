---
# Reports keys, memory and TTLs per key family, hit rate and evictions, with advice about the keys, as text, JSON and HTML.
#
#   ansible-playbook -i inventories/<environment> cistern.core.cache_report
#   ... -e cistern_target=<deployment>     selects the deployment if several have key families
#   ... -e cache_report_rate=5000          keys per second; a primary is scanned at a quarter of this rate
#   ... -e cache_report_dir=/srv/reports   directory for <deployment>.html and <deployment>.json
#
# It scans a replica if there is one, reads no values and changes no host.
# Variables: docs/reference/cache.md. Page: docs/applications/cache-report.md.
# Tags: cache, cache_report. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Leave out the other deployments
  ansible.builtin.import_playbook: plays/select_target.yml

- name: Report cache usage and policy violations
  hosts: "{{ hostvars.localhost.__cistern_target_hosts.instances | default('redis') }}"
  # Only root can read the client certificate's key.
  become: true
  gather_facts: false
  tasks:
    - name: Scan the keys and write the report
      ansible.builtin.import_role:
        name: cistern.core.cache
        tasks_from: report
        rolespec_validate: false
