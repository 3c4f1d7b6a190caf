fires:
  have:
    redis1:
      machine:
        container: true
        kernel:
          net.core.somaxconn: '128'
  findings:
    - redis1 KERNEL_SOMAXCONN
  finding:
    message: [tcp-backlog]
    evidence: [[net.core.somaxconn, 128], [tcp-backlog, 511]]
    severity: note
    fix: sysctl net.core.somaxconn=511
quiet:
  have:
    redis1:
      machine:
        kernel:
          net.core.somaxconn: '511'
