---
# Ends the run. The primaries start first, so that no standby is promoted.

- name: Keep the cause of the rollback
  ansible.builtin.set_fact:
    __citus_upgrade_causes: "{{ __citus_upgrade_problems }}"

- name: Return the primaries to the old version
  cistern.core.citus_major_upgrade: {phase: roll_back, upgrade: "{{ __citus_major_upgrade }}"}
  register: __citus_upgraded

- name: Start the old version on the standbys
  cistern.core.citus_major_upgrade: {phase: roll_back_standby, upgrade: "{{ __citus_major_upgrade }}"}
  register: __citus_upgraded

- name: Report the rollback
  ansible.builtin.fail:
    msg: "{{ __citus_partly_rolled_back if __citus_upgrade_problems | difference(__citus_upgrade_causes) != [] else __citus_rolled_back }}"
  vars:
    __citus_partly_rolled_back: |-
      [CITUS_UPGRADE_INCOMPLETE] The rollback is unfinished. Correct the cause and repeat the command, which only completes the rollback.
      To upgrade, repeat it once more. See docs/citus/major-upgrade.md.
      {% for problem in __citus_upgrade_problems %}
      - {{ problem }}
      {% endfor %}
    __citus_rolled_back: |-
      [CITUS_UPGRADE_ROLLED_BACK] {{ 'All nodes run the old version again, with all data. Rerun to try again.' if ansible_limit is not defined
      else 'The included nodes run the old version again. Run cistern.core.doctor with that version, because a group may lack its primary.' }}
      {% for cause in __citus_upgrade_causes or ['An earlier run was interrupted'] %}
      - {{ cause }}
      {% endfor %}
  run_once: true
