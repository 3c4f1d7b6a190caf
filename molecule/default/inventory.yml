# One Redis server with default settings, in the container that lab/container.py starts.
all:
  vars:
    # The implicit localhost also gets these variables, but has no inventory_dir.
    __lab: "{{ inventory_dir | default(playbook_dir) }}/../../lab"
    lab_container: cistern-molecule
    ansible_user: ops
    ansible_ssh_private_key_file: "{{ __lab }}/.state/id_ed25519"
    # The connection goes through `docker exec` or `podman exec`.
    ansible_ssh_common_args: >-
      -o UserKnownHostsFile='"{{ __lab }}/.state/known_hosts"' -o StrictHostKeyChecking=yes -o IdentitiesOnly=yes
      -o ProxyCommand='"{{ __lab }}/container.py" sshd {{ lab_container }}'
  children:
    redis:
      vars:
        redis_deployment: cache
        redis_password: throw-away of molecule
      hosts:
        cache1:
