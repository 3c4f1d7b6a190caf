fires:
  have:
    redis2:
      redis:
        package: {version: '5:8.0.2-3+deb13u3', offered: '5:8.0.2-3+deb13u4', security: true, closed: null}
  findings:
    - redis2 redis-security-update-available
  finding:
    evidence: ['5:8.0.2-3+deb13u3', '5:8.0.2-3+deb13u4']
    fix: apt-get install --only-upgrade redis-server
quiet:
  have:
    redis2:
      redis:
        # The package is held or pinned to the installed version.
        package: {version: '5:8.0.2-3+deb13u3', offered: '5:8.0.2-3+deb13u3', security: true, closed: null}
