- name: Wait for the new hosts
  ansible.builtin.import_playbook: ../shared/prepare.yml

- name: Set up the source database for cache warming
  # The linter's inventory does not have this group.
  hosts: "{{ 'database' if 'database' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  tasks:
    - name: Install the distribution's PostgreSQL package
      ansible.builtin.apt:
        name: postgresql
        install_recommends: false
        update_cache: true
        cache_valid_time: 3600

    # The verifier rejects listeners that the inventory does not declare.
    - name: Stop PostgreSQL until a test needs it
      ansible.builtin.shell: pg_ctlcluster "$(ls /etc/postgresql)" main stop
      register: __stopped
      changed_when: __stopped.rc == 0
      failed_when: __stopped.rc not in [0, 2]  # 2: not running

- name: Set a restrictive umask on one machine
  ansible.builtin.import_playbook: ../shared/harden.yml
  vars: {hardened: cache1}
