# The servers must not be reported as down.
fires:
  have:
    redis1:
      state: refused
      refusal: {code: FILE_LINK_UNTRUSTED, problem: /etc/redis/redis.conf is a symbolic link}
      machine: gone
      redis: gone
      sentinel: gone
      clock: gone
  findings: [redis1 HOST_PATHS_UNSAFE]
  finding:
    evidence: [[FILE_LINK_UNTRUSTED, /etc/redis/redis.conf]]
    fix: ansible-playbook -i inventories/staging cistern.core.doctor --limit redis1
quiet:
  have:
    redis1: gone
