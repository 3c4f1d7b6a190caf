- name: Serve Citus packages
  ansible.builtin.import_playbook: ../shared/citus.yml

- name: Serve Patroni
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Publish a supported Patroni version for Debian 12
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", tests/support/patroni_archive.py, "{{ playbook_dir }}/inventory.yml"]
        chdir: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      changed_when: true

- name: Return the machines to the last point release
  hosts: ~^(node\d|app1|watch1)$
  become: true
  gather_facts: false
  tasks:
    - name: Prefer its packages to the security updates, until a test offers those
      ansible.builtin.copy:
        dest: /etc/apt/preferences.d/point-release
        mode: "0644"
        content: |
          Package: patroni python3-ydiff
          Pin: release o=Debian
          Pin-Priority: -1

          Package: *
          Pin: release o=Debian,n=bookworm
          Pin-Priority: 1001

    - name: Install them  # noqa: command-instead-of-module - a one-time downgrade of a new test host needs no idempotence
      ansible.builtin.shell: apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get dist-upgrade -qy --allow-downgrades
      changed_when: true

    - name: Serve the packages also after a reboot
      ansible.builtin.shell: cd /etc/systemd/system && cp /run/systemd/transient/archive.service . && ln -sf ../archive.service multi-user.target.wants
      changed_when: true
      when: inventory_hostname in groups.archive

    - name: Run them
      ansible.builtin.reboot:
        boot_time_command: cut -d ' ' -f 22 /proc/1/stat
