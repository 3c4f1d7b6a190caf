---
# The facts of the check decide whether there is anything to do: a machine that has its packages is not asked again.
# One instance acts for its machine: two apt runs at once would be in each other's way.

- name: Install | Install what is missing
  ansible.builtin.include_tasks:
    file: "{{ __redis_packages_file }}"
    apply:
      tags: [redis, redis_install]
  when: __redis_machine.is_owner and __redis_observed.due.packages and not __redis_is_halted
