fires:
  have:
    watch1:
      app:
        redis:
          192.0.2.11 6379:
            login: refused
            reply: WRONGPASS invalid username-password pair or user is disabled.
            role: ''
  findings:
    - watch1 ENV_PASSWORD_REFUSED
  finding:
    message: [192.0.2.11 6379, REDIS_PASSWORD]
    evidence: [WRONGPASS invalid username-password pair or user is disabled.]
    fix: ansible-playbook -i inventories/staging cistern.core.app_env --limit watch1
quiet:
  have:
    watch1:
      app:
        redis:
          192.0.2.11 6379:
            login: not needed
