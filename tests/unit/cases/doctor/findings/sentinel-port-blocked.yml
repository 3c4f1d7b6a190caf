fires:
  have:
    redis1: &peer {redis: {deployment: {unreachable: {192.0.2.13 26379: timed out}}}}
  findings: [redis3 SENTINEL_PORT_BLOCKED]
  finding:
    message: [redis3, redis1, 192.0.2.13, 26379]
    evidence: [[firewall, ufw, firewalld, nftables]]
    fix: nft list ruleset
# The Sentinel does not listen on that address, which is reported instead.
quiet:
  have:
    redis1: *peer
    redis3: {sentinel: {sockets: [], endpoints: {192.0.2.13 26379: {connects: false}}}}
  findings: [redis3 SENTINEL_NOT_LISTENING]
