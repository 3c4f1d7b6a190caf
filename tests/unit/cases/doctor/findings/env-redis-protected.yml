fires:
  have:
    watch1:
      app:
        redis:
          192.0.2.11 6379:
            login: protected
            reply: DENIED Redis is running in protected mode
            role: ''
  findings:
    - watch1 ENV_REDIS_PROTECTED
  finding:
    message: [192.0.2.11 6379]
    evidence: [DENIED Redis is running in protected mode]
    fix: ansible-playbook -i inventories/staging cistern.core.redis
quiet:
  have:
    watch1:
      app:
        redis:
          192.0.2.11 6379:
            login: loading
            reply: LOADING
            role: ''
