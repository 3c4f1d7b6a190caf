---
# Ends the run after a failed minor upgrade. Unless a node has changed an extension, all nodes return to the old packages.

- name: End a dry run
  ansible.builtin.fail:
    msg: "{{ __citus_failures | join('; ') }}"
  when: ansible_check_mode
  run_once: true

- name: Inspect the extensions after an attempt to update them
  ansible.builtin.include_tasks: {file: ../inspect_node.yml, apply: {tags: [citus, citus_upgrade]}}
  when: __citus_may_have_updated | bool

- name: Stop if the old packages may no longer work
  ansible.builtin.fail:
    msg: |-
      [CITUS_UPGRADE_INCOMPLETE] A node may have updated its extensions. Correct the cause and repeat the command, which finishes the upgrade.
      {% for failure in __citus_failures %}
      - {{ failure }}
      {% endfor %}
  when:
    - __citus_may_have_updated | bool
    - "[__citus_node.has_failed_peer, __citus_packages.copies != __citus_copies] is any"
  run_once: true

- name: Find the copies of the old packages
  ansible.builtin.command:
    argv: [find, /var/cache, -maxdepth, "3", -path, "{{ __citus_copies }}/*.deb"]
  register: __citus_found
  changed_when: false

- name: Return to the old packages
  vars:
    __citus_files: "{{ __citus_found.stdout_lines }}"
  when: __citus_files != []
  block:
    - name: List the held packages
      ansible.builtin.command: apt-mark showhold
      register: __citus_holds
      changed_when: false

    # APT 3 does not remove a held package to resolve a conflict.
    - name: Remove the apt hold on the new packages
      cistern.core.apt: {name: "{{ __citus_held }}", selection: install}
      vars:
        __citus_held: "{{ __citus_offered.install | map('split', '=') | map('first') | intersect(__citus_holds.stdout_lines) }}"
      when: __citus_held != []

    - name: Install the old packages with their holds
      cistern.core.apt:
        name: "{{ __citus_files }}"
        allow_downgrade: true
        allow_change_held_packages: true
        hold: "{{ __citus_files | map('basename') | select('search', '_hold') | map('split', '_') | map('first') | list }}"

# Patroni repeats a failed start by itself.
- name: Start a server that has failed with the new packages
  ansible.builtin.systemd_service: {name: "{{ __citus_node.unit }}", state: started, daemon_reload: true}
  when: __citus_node.is_present and not __citus_check.ha

- name: Inspect the nodes with the old packages
  ansible.builtin.include_tasks: {file: ../inspect_node.yml, apply: {tags: [citus, citus_upgrade]}}

- name: Restart the servers that run the new packages, one at a time
  ansible.builtin.include_tasks: {file: upgrade_return_node.yml, apply: {tags: [citus, citus_upgrade]}}
  loop: "{{ __citus_node.rolling_order }}"
  loop_control: {loop_var: __citus_batch}

- name: Find the primaries after the switchovers
  ansible.builtin.include_tasks: {file: ../inspect_node.yml, apply: {tags: [citus, citus_upgrade]}}
  when: __citus_check.ha

- name: Check the health of the cluster
  ansible.builtin.import_tasks: ../verify.yml
  vars:
    __citus_verifies: "{{ __citus_node.is_coordinator and __citus_node.is_present }}"

- name: Delete the copies of the old packages
  ansible.builtin.file: {path: "{{ __citus_copies | dirname }}", state: absent}

- name: Report the rollback
  ansible.builtin.fail:
    msg: |-
      [CITUS_UPGRADE_ROLLED_BACK] The nodes in this run have their previous packages. Correct the cause and rerun, or set the previous citus_version.
      {% for failure in __citus_failures %}
      - {{ failure }}
      {% endfor %}
  run_once: true
