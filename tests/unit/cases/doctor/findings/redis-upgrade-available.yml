fires:
  have:
    redis2:
      redis:
        package: {version: '5:8.0.2-3+deb13u3', offered: '5:8.0.2-3+deb13u4', closed: null}
  findings:
    - redis2 redis-upgrade-available
  finding:
    evidence: ['5:8.0.2-3+deb13u3', '5:8.0.2-3+deb13u4']
    fix: apt-get install --only-upgrade redis-server
quiet:
  have:
    redis2:
      redis:
        package: {version: '5:8.0.2-3+deb13u3', offered: '5:8.0.2-3+deb13u3', closed: null}
