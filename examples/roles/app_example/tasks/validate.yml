---
# The app_env role validates its own variables.

- name: Validate the example application's variables
  ansible.builtin.assert:
    that: __app_example_errors == ''
    fail_msg: "[APP_EXAMPLE_INVALID] The example application's variables have errors. No host was changed.\n{{ __app_example_errors }}"
    quiet: true
  vars:
    __app_example_errors: "{{ lookup('ansible.builtin.template', 'errors.txt.j2') | default('', true) | trim }}"
