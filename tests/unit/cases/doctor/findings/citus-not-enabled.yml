fires:
  have:
    db1:
      citus:
        unit:
          enabled: disabled
  findings:
    - db1 CITUS_NOT_ENABLED
  finding:
    message: [postgresql@17-citus.service]
    evidence: [postgresql@17-citus.service, disabled]
    fix: systemctl enable postgresql@17-citus.service
quiet:
  have:
    db1:
      citus:
        unit:
          enabled: enabled-runtime
