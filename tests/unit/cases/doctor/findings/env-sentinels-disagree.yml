fires:
  have:
    watch1:
      app:
        sentinels:
          192.0.2.13:26379:
            names: 192.0.2.12 6379
  findings:
    - watch1 env-sentinels-disagree
  finding:
    evidence:
      - ['192.0.2.11:26379', 192.0.2.11 6379]
      - ['192.0.2.12:26379', 192.0.2.11 6379]
      - ['192.0.2.13:26379', 192.0.2.12 6379]
    fix: ansible-playbook -i inventories/staging playbooks/app_env.yml --limit watch1
quiet:
  have:
    watch1:
      app:
        sentinels:
          192.0.2.13:26379:
            connects: false
            why: timed out
            login: gone
            ms: gone
            names: gone
  findings:
    - watch1 env-sentinel-unreachable
