# Merged into every stack. NET is the stack's /24 network, whose address 1 is the controller.
# The machine app1 also runs Prometheus and the backup and package servers. No step may touch the deployment `other`.
all:
  vars:
    ansible_user: ops
    ansible_ssh_private_key_file: "{{ lab_state }}/id_ed25519"
    ansible_ssh_common_args: -o UserKnownHostsFile='"{{ lab_state }}/known_hosts"'
    cistern_monitoring: true
    cistern_firewall: true
    firewall_allow: [NET.1]
redis:
  children:
    other:
other:
  vars:
    redis_deployment: other
    redis_instance: other
    redis_port: 6500
    redis_password: throw-away-of-the-other-deployment
    redis_group_config: {maxmemory: 32mb}
  hosts:
    other1: {ansible_host: NET.21}
monitoring:
  hosts:
    app1:
app:
  vars: {app_env_owner: ops, app_env_group: ops, app_env_path: /srv/shop/.env, app_env_deployment: other}
  hosts:
    app1: {ansible_host: NET.21}
