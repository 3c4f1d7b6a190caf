---
# Wrong input ends here: all errors at once, before a machine is touched. Then each machine is asked once, for what it is and
# has and whether anything differs; where nothing does, it is not asked again.

- name: Observe | Validate the inventory
  ansible.builtin.import_tasks: validate.yml

- name: Observe | Observe the machine
  ansible.builtin.import_tasks: machine.yml

- name: Observe | Validate the inventory against the machines
  cistern.core.citus_check:
    names: "{{ __citus_validate_target | default('') }}"
    machines: true
    upgrading: "{{ __citus_upgrading | default(false) }}"
    rotating: "{{ __citus_rotating | default(false) }}"
    confirm: "{{ cistern_confirm | default([]) }}"
  register: __citus_validated
  run_once: true
  check_mode: false
