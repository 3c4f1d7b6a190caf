---
# Each release has a folder of its own: what runs is not touched until the next one is whole.

- name: Install | Write the release
  cistern.core.systemd_units:
    service: __app_example_release_args
  register: __app_example_written

- name: Install | Validate the example against the machine
  ansible.builtin.assert:
    that: __app_example_written.refused == []
    fail_msg: "[APP_EXAMPLE_PREFLIGHT_FAILED] The example cannot run on {{ inventory_hostname }}.
      Nothing was changed there.\n- {{ __app_example_written.refused | join('\n- ') }}"
    quiet: true

- name: Install | Install what makes virtual environments
  ansible.builtin.apt:
    name: "{{ __app_example_written.missing }}"
    install_recommends: false
    update_cache: true
    # the lists of an hour ago will do where they have the packages
    cache_valid_time: "{{ 3600 if __app_example_written.unseen == '' else 0 }}"
    lock_timeout: 600
  when: __app_example_written.missing != [] and (not ansible_check_mode or __app_example_written.unseen == '')

- name: Install | Install the libraries of the release, by their hashes
  ansible.builtin.command:
    argv: [sh, -euc, "{{ __app_example_libraries }}"]
    creates: "{{ __app_example_at }}/venv/complete/os.py"
