---
- name: Configure the APT repository and the version pin
  ansible.builtin.include_tasks: repository.yml
  when: __redis_apt.changes_repository

- name: Install the packages
  ansible.builtin.import_tasks: install.yml

- name: Check and hold the installed packages
  ansible.builtin.include_tasks: packages_after.yml
  when: __redis_apt.needs_more_tasks
