fires:
  have:
    watch1:
      app:
        missing_package: python3-dotenv
        invalid_lines: gone
        missing: gone
        differs: gone
        sentinels: gone
        redis: gone
        database: gone
  findings:
    - watch1 ENV_NOT_INSPECTED
  finding:
    message: [python3-dotenv, /srv/app/.env]
    fix: apt-get install python3-dotenv
quiet:
  have:
    watch1:
      app:
        missing_package: gone
