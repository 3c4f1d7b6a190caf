fires:
  have:
    watch1:
      app:
        database:
          login: refused
          error: password authentication failed for user "chat_app"
  findings:
    - watch1 ENV_DATABASE_REFUSED
  finding:
    message: [192.0.2.15 5432, DATABASE_URL]
    evidence: [password authentication failed for user "chat_app"]
    fix: ansible-playbook -i inventories/staging cistern.core.app_env --limit watch1
# The inventory has no Citus cluster.
quiet:
  have:
    watch1:
      app:
        database: gone
