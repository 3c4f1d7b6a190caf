# Set the restrictive umask that hardening guides recommend on the hosts in `hardened`.

- name: Harden the machines
  # The linter's inventory does not have these hosts.
  hosts: "{{ (hardened | default('')).split(':') | select('in', groups.all) | join(':') or 'all:!all' }}"
  become: true
  gather_facts: false
  tasks:
    - name: Set a restrictive umask for new sessions
      ansible.builtin.lineinfile:
        path: /etc/pam.d/sshd
        line: session optional pam_umask.so umask=077
        insertbefore: BOF

    - name: Reconnect to apply the umask
      ansible.builtin.meta: reset_connection

    - name: Verify the umask
      ansible.builtin.command: sh -c umask
      register: __umask
      changed_when: false
      failed_when: __umask.stdout != '0077'
