- name: Wait for the new hosts
  ansible.builtin.import_playbook: ../shared/prepare.yml

- name: Set up the backup storage and the source database for cache warming
  # The linter's inventory does not have this group.
  hosts: "{{ 'store' if 'store' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  tasks:
    - name: Create the SFTP backup account
      ansible.builtin.user:
        name: vault
        home: /srv/vault
        shell: /usr/sbin/nologin

    - name: Restrict the backup account to SFTP with the lab's key
      ansible.builtin.copy:
        dest: /etc/ssh/sshd_config.d/vault.conf
        mode: '0644'
        content: |
          Match User vault
            AuthorizedKeysFile /etc/ssh/vault_keys
            ForceCommand internal-sftp

    - name: Install the lab's public key
      ansible.builtin.copy:
        src: "{{ __lab_state }}/id_ed25519.pub"
        dest: /etc/ssh/vault_keys
        mode: '0644'

    - name: Apply the SSH configuration
      ansible.builtin.systemd_service:
        name: ssh
        state: reloaded

    # moto implements the S3 API in memory and accepts any credentials.
    - name: Install the S3 server and PostgreSQL
      ansible.builtin.apt:
        name: [python3-moto, python3-flask, python3-flask-cors, postgresql]
        install_recommends: false
        update_cache: true
        cache_valid_time: 3600

    - name: Write the S3 server's unit
      ansible.builtin.copy:
        dest: /etc/systemd/system/s3.service
        mode: '0644'
        content: |
          [Service]
          Environment=S3_IGNORE_SUBDOMAIN_BUCKETNAME=true
          ExecStart=/usr/bin/python3 -m moto.server --host 0.0.0.0 --port 5000
          User=nobody

    - name: Start the S3 server
      ansible.builtin.systemd_service:
        name: s3
        state: started
        daemon_reload: true

    - name: Create the bucket
      ansible.builtin.uri:
        url: http://127.0.0.1:5000/cistern
        method: PUT
      register: __bucket
      until: __bucket.status == 200
      retries: 30
      delay: 1

- name: Set a restrictive umask on one machine
  ansible.builtin.import_playbook: ../shared/harden.yml
  vars: {hardened: debian12}
