fires:
  have:
    redis1: &peer {redis: {deployment: {unreachable: {192.0.2.13 6379: timed out}}}}
    redis2: *peer
    redis3: {machine: {firewalls: [ufw]}}
  findings: [redis3 REDIS_PORT_BLOCKED]
  finding:
    severity: warning
    message: [redis3, redis1, redis2, 192.0.2.13, 6379]
    evidence: [[firewall, ufw, firewalld, nftables, redis3], ufw, timed out]
    fix: ufw status verbose
# redis3 reaches nobody, which says nothing about the firewalls of the others.
quiet:
  have:
    redis3:
      redis:
        deployment:
          unreachable: {192.0.2.11 6379: timed out, 192.0.2.11 26379: timed out, 192.0.2.12 6379: timed out, 192.0.2.12 26379: timed out}
