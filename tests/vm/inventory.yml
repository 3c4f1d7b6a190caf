# One Redis server with its exporters, in a virtual machine. qemu forwards a loopback port to its sshd and assigns it 10.0.2.15.
all:
  vars:
    cistern_monitoring: true
  children:
    redis:
      hosts:
        vm1:
          ansible_host: 127.0.0.1
          ansible_port: 22213
          ansible_user: ops
          ansible_ssh_private_key_file: "{{ inventory_dir }}/../../lab/.state/id_ed25519"
          # Keepalives end the connections that a reboot has left behind.
          ansible_ssh_common_args: >-
            -o UserKnownHostsFile='"{{ inventory_dir }}/../../lab/.state/known_hosts"' -o StrictHostKeyChecking=yes -o IdentitiesOnly=yes
            -o ServerAliveInterval=5 -o ServerAliveCountMax=100 -o ConnectTimeout=40
          ansible_timeout: 120
          monitoring_address: 10.0.2.15
          redis_deployment: cache
          redis_password: throw-away of the virtual machine
          # The packaged sandbox forbids writes to this directory.
          redis_data_dir: /srv/redis
          # The backlog exceeds the kernel's default somaxconn.
          redis_host_config: {appendonly: true, maxmemory-policy: allkeys-lru, appendfsync: always, tcp-backlog: 8192}
    monitoring:
      hosts:
        # Never started or contacted. The exporters must accept connections from its address.
        watch1: {ansible_host: 10.0.2.31}
