- name: Wait for the new hosts
  ansible.builtin.import_playbook: ../shared/prepare.yml

- name: Build a Sentinel deployment without the collection
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: Install the distribution's packages
      ansible.builtin.apt:
        name: [redis-server, redis-sentinel, python3-redis]
        update_cache: true
        cache_valid_time: 3600

    # A running Sentinel would overwrite its file.
    - name: Stop the services
      ansible.builtin.systemd_service: {name: "{{ item }}", state: stopped}
      loop: [redis-sentinel, redis-server]

    - name: Append settings to the packaged redis.conf
      ansible.builtin.blockinfile:
        path: /etc/redis/redis.conf
        block: |
          bind 127.0.0.1 {{ ansible_host }}
          requirepass {{ redis_password }}
          masterauth {{ redis_password }}
          maxmemory 128mb
          min-replicas-to-write 1
          repl-diskless-sync-delay 0
          user orders on >{{ redis_users[0].password }} ~orders:* +get +set
          {{ '' if inventory_hostname == 'life1' else 'replicaof ' ~ hostvars.life1.ansible_host ~ ' 6379' }}

    - name: Replace the packaged sentinel.conf
      ansible.builtin.copy:
        dest: /etc/redis/sentinel.conf
        owner: redis
        group: redis
        mode: "0640"
        content: |
          bind 127.0.0.1 {{ ansible_host }}
          port 26379
          protected-mode no
          requirepass {{ redis_sentinel_password }}
          pidfile /run/sentinel/redis-sentinel.pid
          logfile /var/log/redis/redis-sentinel.log
          dir /var/lib/redis
          sentinel monitor cache {{ hostvars.life1.ansible_host }} 6379 2
          sentinel auth-pass cache {{ redis_password }}
          sentinel down-after-milliseconds cache 5000
          sentinel failover-timeout cache 60000

    - name: Start Redis
      ansible.builtin.systemd_service: {name: redis-server, state: started, enabled: true}

    - name: Start Sentinel
      ansible.builtin.systemd_service: {name: redis-sentinel, state: started, enabled: true}
