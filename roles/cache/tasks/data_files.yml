---
# Only root can write to these directories, so a service user cannot plant links in them.

# The group exists only after cistern.core.cache has installed automatic warming. The getent module would overwrite the play's facts.
- name: Look up the group of the cache warming services
  ansible.builtin.command: getent group cistern-warm
  register: __cache_group
  changed_when: false
  failed_when: __cache_group.rc not in [0, 2]
  check_mode: false

- name: Install the data files
  when: __cache_group is reachable
  vars:
    __cache_data_group: "{{ 'cistern-warm' if __cache_group.rc == 0 else 'root' }}"
  block:
    - name: Create the directory for the data files of all instances
      ansible.builtin.file:
        path: "{{ __cache_data_files.directory | dirname }}"
        state: directory
        mode: '0755'

    # The directory is private because the copy module sets a file's mode after moving the file into place.
    - name: Create the directory for the data files of this instance
      ansible.builtin.file:
        path: "{{ __cache_data_files.directory }}"
        state: directory
        owner: root
        group: "{{ __cache_data_group }}"
        mode: '0750'
      register: __cache_data_directory

    - name: Copy the data files
      ansible.builtin.copy:
        src: "{{ __cache_data_files.files[__cache_file] }}"
        dest: "{{ __cache_data_files.directory }}/{{ __cache_file }}"
        decrypt: false
        owner: root
        group: "{{ __cache_data_group }}"
        mode: '0640'
      # The diff would reveal keys and values.
      diff: false
      loop: "{{ __cache_data_files.files | list }}"
      loop_control:
        loop_var: __cache_file

    - name: Find obsolete data files
      ansible.builtin.find:
        paths: "{{ __cache_data_files.directory }}"
        patterns: '*.jsonl'
        excludes: "{{ __cache_data_files.files | list }}"
      register: __cache_obsolete
      # Check mode does not create the directory.
      when: __cache_data_directory.state | default('') == 'directory'

    - name: Remove obsolete data files
      ansible.builtin.file:
        path: "{{ __cache_file }}"
        state: absent
      loop: "{{ __cache_obsolete.files | default([]) | map(attribute='path') }}"
      loop_control:
        loop_var: __cache_file
