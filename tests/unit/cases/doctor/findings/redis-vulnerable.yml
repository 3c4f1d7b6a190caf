fires:
  have:
    redis2:
      redis:
        package:
          version: '5:7.0.15-1~deb12u9'
          offered: '5:7.0.15-1~deb12u10'
          closed: [CVE-2025-21605, CVE-2025-48367, CVE-2026-21863, CVE-2025-49844, CVE-2026-25243, CVE-2026-66373]
  findings:
    - redis2 redis-vulnerable
  finding:
    evidence: ['5:7.0.15-1~deb12u9', CVE-2026-81934]
    fix: apt-get install --only-upgrade redis-server
quiet:
  have:
    redis2:
      redis:
        # The package has no information about fixed vulnerabilities.
        package: {version: '5:7.0.15-1~deb12u9', offered: '', closed: null}
