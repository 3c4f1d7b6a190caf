---
# Wrong input ends here, before a host is touched. What the .env says is validated by the role app_env.

- name: Validate | Validate the variables of the example
  ansible.builtin.assert:
    that: __app_example_errors == []
    fail_msg: "[APP_EXAMPLE_INVALID] The example application has errors. No host was touched.\n- {{ __app_example_errors | join('\n- ') }}"
    quiet: true
  run_once: true

- name: Validate | Validate the inventory of the .env
  ansible.builtin.import_role:
    name: app_env
    tasks_from: validate
    rolespec_validate: false
