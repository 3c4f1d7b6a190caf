---
# Runs before a rotation replaces its first key. Any later run replaces a key that has a file with the suffix .new, and thereby finishes an
# interrupted rotation. Input: __certificates_keys, a list of [inventory host, path of a key].

- name: Certificates | Mark the keys that this rotation replaces
  ansible.builtin.command:
    argv: [install, --mode=0600, /dev/null, "{{ item[1] }}.new"]
    removes: "{{ item[1] }}"
    creates: "{{ item[1] }}.new"
    expand_argument_vars: false
  delegate_to: "{{ item[0] }}"
  loop: "{{ __certificates_keys }}"
  ignore_unreachable: true
  when: not ansible_check_mode
