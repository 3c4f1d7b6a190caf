---
# What is in a cache, and how its servers do: keys, bytes and times to live of each family, keys of no family, hit rate,
# evictions, slow commands, and what to do about it. On the terminal, as JSON, and as a page for a browser.
#
#   ansible-playbook -i inventories/<environment> playbooks/cache_report.yml
#   ... -e cache_report=<deployment>      where several have key families
#   ... -e cache_report_rate=5000         keys a second; a primary is walked at a quarter of it
#   ... -e cache_report_dir=/srv/reports  where <deployment>.html and <deployment>.json go
#
# The keyspace is walked with SCAN, at a replica where there is one. Nothing on a host is changed, and no value is read.
# Variables: cache_report, cache_report_rate, cache_report_seconds, cache_report_dir. Page: docs/cache-report.md.
# Tags: cache, cache_report. The check runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Cache, a report
  hosts: redis
  # what a machine shows to servers that ask for a certificate is root's
  become: true
  gather_facts: false
  tasks:
    - name: Report what is in the cache
      ansible.builtin.import_role:
        name: cistern.core.cache
        tasks_from: report
        rolespec_validate: false
