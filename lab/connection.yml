# SSH settings for lab hosts. Each lab inventory links to this file from its group_vars/all and must be two directories below the repository root.
ansible_user: ops
# The implicit localhost also gets these variables, but has no inventory_dir.
__lab_state: "{{ inventory_dir | default(playbook_dir) }}/../../lab/.state"
ansible_ssh_private_key_file: "{{ __lab_state }}/id_ed25519"
# Lab hosts have a known host key, so host keys are verified as in production. Keepalives close the connection to a dead host after six seconds.
ansible_ssh_common_args: >-
  -o UserKnownHostsFile='"{{ __lab_state }}/known_hosts"' -o StrictHostKeyChecking=yes -o IdentitiesOnly=yes
  -o ServerAliveInterval=2 -o ServerAliveCountMax=3
# The container name, for commands such as `lab/podman restart {{ lab_container }}`. It is named after its first inventory host.
lab_container: "cistern-{{ lab_network }}-{{ groups.all | sort | map('extract', hostvars)
  | selectattr('ansible_host', 'equalto', ansible_host) | map(attribute='inventory_hostname') | first }}"
