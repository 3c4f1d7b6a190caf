---
# With run_once or a loop, an unreachable host would end the play in spite of ignore_unreachable.

- name: Gather the facts of {{ item }}
  ansible.builtin.setup:
  delegate_to: "{{ item }}"
  delegate_facts: true
  ignore_unreachable: true
