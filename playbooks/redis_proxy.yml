---
# Installs, updates or removes the Redis proxy on the group `app`.
#
#   ansible-playbook -i inventories/<environment> cistern.core.redis_proxy
#
# redis.yml and site.yml also update the proxies, and must have run once, because they create the proxy's login. Only this playbook
# removes a proxy whose redis_proxy_listeners is empty. Variables: docs/reference/redis-proxy.md. Page: docs/redis/proxy.md.
# Tags: redis_proxy.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [app]}

- name: Read the Redis servers' TLS settings
  ansible.builtin.import_playbook: plays/read_tls.yml

- name: Provision the Redis proxies
  hosts: app
  become: true
  gather_facts: false
  tags: [redis_proxy]
  tasks:
    - name: Apply the Redis proxy role
      ansible.builtin.import_role: {name: cistern.core.redis_proxy, rolespec_validate: false}
