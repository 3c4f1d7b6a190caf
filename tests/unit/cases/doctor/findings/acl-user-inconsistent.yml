fires:
  have:
    redis2: {redis: {users: {cart: {rules: [+@all]}}}}
    redis3: {redis: {users: {cart: gone}}}
  findings: [redis2 ACL_USER_INCONSISTENT, redis3 ACL_USER_INCONSISTENT]
  finding:
    message: [redis1]
    evidence: [cart]
    fix: ansible-playbook -i inventories/staging cistern.core.redis --check --limit redis1,redis2,redis3
# The server does not list its users.
quiet:
  have:
    redis3: {redis: {users: gone}}
