# The command is not shown, because it can contain a password.
watched:
  a:
    fallback: 10.0.0.1
    found:
      overrides:
        prometheus-node-exporter.service: {exec_start: [{path: /etc/o.conf, value: /usr/bin/x -redis.password geheim}]}
errors:
  - [UNIT_EXECSTART_OVERRIDDEN, /etc/o.conf, a, ExecStart, prometheus-node-exporter.service]
