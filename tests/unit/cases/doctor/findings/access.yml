acl-requests-denied:
  fires:
    have:
      redis1:
        redis:
          denied:
            - {user: cart, reason: command, target: flushall, count: 2, address: 192.0.2.14}
            - {user: cart, reason: tls-cert, target: AUTH, count: 5, address: 192.0.2.14}
    findings: [redis1 ACL_REQUESTS_DENIED]
    finding:
      evidence: [[5, cart, tls-cert, 2, flushall, cart, 192.0.2.14, command]]
      fix: redis-cli --askpass acl log
  # Servers and Cistern itself cause these failed logins.
  quiet:
    have:
      redis1:
        redis:
          denied:
            - {user: redis2, reason: tls-cert, target: AUTH, count: 1}
            - {user: programs of redis1, reason: tls-cert, target: AUTH, count: 1}
            - {user: default, reason: auth, target: AUTH, count: 1}
            - {user: cistern-admin, reason: auth, target: AUTH, count: 1}

acl-user-inconsistent:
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

acl-user-undeclared:
  fires:
    have:
      redis1: &planted {redis: {users: {cistern-planted: {enabled: true, nopass: false}}}}
      redis2: *planted
      redis3: *planted
    findings: [redis1 ACL_USER_UNDECLARED, redis2 ACL_USER_UNDECLARED, redis3 ACL_USER_UNDECLARED]
    finding:
      evidence: [cistern-planted]
  quiet:
    have:
      redis1: &known {redis: {users: {cistern-backup: {enabled: true, nopass: false}, old: {enabled: false, nopass: false}}}}
      redis2: *known
      redis3: *known

sentinel-unmanaged-user:
  fires:
    have:
      redis1: {sentinel: {users: {cart: {enabled: true, nopass: false}}}}
    findings: [redis1 SENTINEL_UNMANAGED_USER]
    finding:
      evidence: [cart]
  quiet:
    have:
      redis1: {sentinel: {users: {cistern-admin: {enabled: true, nopass: false}}}}

acl-user-nopass:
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

certificate-expired:
  fires:
    have:
      db1:
        citus:
          certificates:
            /etc/ssl/cistern-citus/node.crt:
              expires: 982000
    findings:
      - db1 CERTIFICATE_EXPIRED
    finding:
      message: [/etc/ssl/cistern-citus/node.crt]
      evidence: [5 h]
      fix: ansible-playbook -i inventories/staging cistern.core.citus
  quiet:
    have:
      db1:
        citus:
          certificates:
            /etc/ssl/cistern-citus/node.crt:
              expires: 6184000

certificate-expiring:
  fires:
    have:
      db1:
        citus:
          certificates:
            /etc/ssl/cistern-citus/node.crt:
              expires: 2036800
    findings:
      - db1 CERTIFICATE_EXPIRING
    finding:
      message: [/etc/ssl/cistern-citus/node.crt]
      evidence: [12 days]
      fix: ansible-playbook -i inventories/staging cistern.core.citus
  quiet:
    have:
      db1:
        citus:
          certificates:
            /etc/ssl/cistern-citus/node.crt:
              expires: 3678400

certificate-expiring.with-its-ca:
  fires:
    have:
      db1:
        citus:
          certificates:
            /etc/ssl/cistern-citus/node.crt: {expires: 2036800}
            /etc/ssl/cistern-citus/ca.crt: {expires: 2036800}
    findings:
      - db1 CERTIFICATE_EXPIRING
      - db1 CERTIFICATE_EXPIRING
    finding:
      evidence: [A run does not renew a CA]
      fix: ''
  quiet:
    have:
      db1:
        citus:
          certificates:
            /etc/ssl/cistern-citus/ca.crt: {expires: 3678400}

certificate-missing:
  fires:
    have:
      db1:
        citus:
          certificates:
            /etc/ssl/cistern-citus/node.crt:
              exists: false
              expires: null
    findings:
      - db1 CERTIFICATE_MISSING
    finding:
      message: [/etc/ssl/cistern-citus/node.crt]
      evidence: [/etc/ssl/cistern-citus/node.crt]
      fix: ansible-playbook -i inventories/staging cistern.core.citus
  quiet:
    have:
      db1:
        citus:
          certificates:
            /etc/ssl/cistern-citus/node.crt:
              exists: true

redis-auth-disabled:
  fires:
    have:
      redis2:
        redis:
          login: not needed
          reply: ERR AUTH <password> called without any password configured
    findings:
      - redis2 REDIS_AUTH_DISABLED
    finding:
      evidence: [ERR AUTH <password> called without any password configured]
      fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
  quiet:
    have:
      redis2:
        redis:
          login: accepted

redis-conf-open:
  fires:
    have:
      redis2:
        redis:
          file:
            mode: '0644'
    findings:
      - redis2 REDIS_CONF_OPEN
    finding:
      message: [/etc/redis/redis.conf]
      evidence: ['0644']
      fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
  quiet:
    have:
      redis2:
        redis:
          file:
            mode: '0660'

redis-password-refused:
  fires:
    have:
      redis2:
        redis:
          login: refused
          reply: WRONGPASS invalid username-password pair or user is disabled.
          responds: false
          endpoints:
            127.0.0.1 6379:
              login: refused
            192.0.2.12 6379:
              login: refused
          info: gone
          later: gone
          config: gone
          file:
            has_password: true
    findings:
      - redis2 REDIS_PASSWORD_REFUSED
    finding:
      message: [redis_password]
      evidence: [WRONGPASS invalid username-password pair or user is disabled., /etc/redis/redis.conf]
      # A run does not know the server's password.
      fix: systemctl restart redis-server.service
  # The server accepts the password. A different password in its file is configuration drift.
  quiet:
    have:
      redis2:
        redis:
          file:
            has_password: false

redis-protected:
  fires:
    have:
      redis2:
        redis:
          login: protected
          reply: DENIED Redis is running in protected mode
          responds: false
          endpoints:
            127.0.0.1 6379:
              login: protected
            192.0.2.12 6379:
              login: protected
          info: gone
          later: gone
          config: gone
    findings:
      - redis2 REDIS_PROTECTED
    finding:
      evidence: [DENIED Redis is running in protected mode]
      fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
  quiet:
    have:
      redis2:
        redis:
          reply: PONG

redis-protected-off:
  fires:
    have:
      redis1:
        redis:
          config:
            protected-mode: 'no'
    findings:
      - redis1 REDIS_PROTECTED_OFF
    finding:
      message: [protected-mode]
      fix: redis-cli --askpass config set protected-mode yes
  # CONFIG may be renamed, so the value is unknown.
  quiet:
    have:
      redis1:
        redis:
          config:
            protected-mode: gone
