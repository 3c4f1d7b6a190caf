---
# Replaces packages.yml if the repository, its key or the version pin differs.

- name: Download the repository's signing key
  ansible.builtin.get_url:
    url: "{{ __redis_apt.key.url }}"
    dest: "{{ __redis_apt.key.path }}"
    owner: root
    group: root
    mode: '0644'
  when: __redis_apt.key.url != ''

- name: Configure the repository and the version pin
  cistern.core.managed_files:
    files: "{{ __redis_apt.files }}"

- name: Install the packages
  ansible.builtin.import_tasks: packages.yml
