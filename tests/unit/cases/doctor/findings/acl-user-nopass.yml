fires:
  have:
    redis1: &open {redis: {users: {cart: {nopass: true}}}}
    redis2: *open
    redis3: *open
  findings: [redis1 ACL_USER_NOPASS, redis2 ACL_USER_NOPASS, redis3 ACL_USER_NOPASS]
  finding:
    evidence: [cart]
    fix: redis-cli --askpass acl list
quiet:
  have:
    redis1: &disabled {redis: {users: {cart: {nopass: true, enabled: false}}}}
    redis2: *disabled
    redis3: *disabled
