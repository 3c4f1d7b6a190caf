---
# What the role has made run on a machine is stopped and its files are taken away. Measurements and packages stay.

- name: Remove | Validate the inventory
  ansible.builtin.import_tasks: validate.yml
  tags: [always]

- name: Remove | Validate what is named
  ansible.builtin.assert:
    that: monitoring_remove | default('') == 'all' or monitoring_remove | default('') in ansible_play_hosts_all
    fail_msg: >-
      [MONITORING_REMOVE_TARGET_INVALID] monitoring_remove is {{ monitoring_remove | default('not written') }}.
      Write -e monitoring_remove=<host of the inventory>, or all for every one. No host was touched.
    quiet: true
  run_once: true
  tags: [always]

- name: Remove | Stop what runs and take its files away
  cistern.core.systemd_units:
    files: []
    units: "{{ __monitoring_part.units }}"
    sweep: "{{ __monitoring_part.files }}"
    where: "{{ __monitoring_part.files | last }}"
  loop: "{{ __monitoring_parts }}"
  loop_control:
    loop_var: __monitoring_part
    label: "{{ __monitoring_part.units | map(attribute='name') | join(', ') }}"
  when: inventory_hostname == monitoring_remove or monitoring_remove == 'all' and __monitoring_machine.is_owner
  tags: [monitoring]
