---
# On every node, each for itself: nothing of it goes out to other nodes, which may not be there yet, or be down.

- name: Database | Let the application in with its password
  cistern.core.citus_password:
    database: postgres
    port: "{{ citus_port }}"
    roles: "{{ __citus_roles }}"
    role: "{{ __citus_role }}"
    password: "{{ citus_password }}"
  environment: "{{ __citus_silently }}"
  when: __citus_database_differs and __citus_state == 'present'

- name: Database | Report what will be made where there is no server yet
  ansible.builtin.debug:
    msg: "[CITUS_DATABASE_CREATE] make what is missing of the database {{ citus_database }}, its extension citus, and who reads its statistics"
  changed_when: true
  when: __citus_database_differs and ansible_check_mode and __citus_state == 'present'

- name: Database | Make what is missing
  ansible.builtin.include_tasks:
    file: database_contents.yml
    apply:
      tags: [citus, citus_configure]
      become_user: postgres
      environment: "{{ __citus_silently }}"
  when: __citus_database_differs and not ansible_check_mode and __citus_state == 'present'
