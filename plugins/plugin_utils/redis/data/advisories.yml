# Redis vulnerabilities that affect the deployments that Cistern sets up. A package's changelog shows which of them are fixed; without a changelog,
# the upstream version decides. Review this file for each release and update `date`, which runs and the doctor display.
#
# Omitted: denial of service by authenticated users, and vulnerabilities with the same attacker and impact as a listed one that was fixed later
# (CVE-2025-49844 covers CVE-2024-31449, CVE-2024-46981 and CVE-2025-46817).
date: 2026-12-24
advisories:
  # needs: the attacker's access: nobody (unauthenticated access to the port), peer (the cluster bus) or user (a login)
  # since: the first affected series, if not all are affected
  # fixed: the first fixed release of each series. An unlisted series is affected, unless it is newer than all listed ones. If the
  # list is empty, only a changelog can show that a package is fixed
  - id: CVE-2026-81934
    needs: nobody
    tls: true
    what: an unauthenticated client of a TLS port can execute arbitrary code
    fixed: ['6.2.24', '7.2.16', '7.4.11', '8.2.9', '8.4.6', '8.6.6', '8.8.2', '8.10.1']
  - id: CVE-2025-21605
    needs: nobody
    what: an unauthenticated client can exhaust the server's memory
    fixed: ['6.2.18', '7.2.8', '7.4.3']
  - id: CVE-2025-48367
    needs: nobody
    what: an unauthenticated client can block other clients from connecting
    fixed: ['6.2.19', '7.2.10', '7.4.5', '8.0.3']
  - id: CVE-2026-21863
    needs: peer
    what: an attacker with access to the cluster bus can crash nodes
    fixed: ['7.2.13', '7.4.8', '8.0.6', '8.2.5', '8.4.2', '8.6.1']
  - id: CVE-2026-92925
    needs: peer
    what: an attacker with access to the cluster bus can cause out-of-bounds reads
    fixed: []
  - id: CVE-2025-49844
    needs: user
    what: a user who may run scripts can execute arbitrary code on the host
    fixed: ['6.2.20', '7.2.11', '7.4.6', '8.0.4', '8.2.2']
  - id: CVE-2025-46818
    needs: user
    since: '6.2'
    what: a user who may run scripts can act as another user
    fixed: ['6.2.20', '7.2.11', '7.4.6', '8.0.4', '8.2.2']
  - id: CVE-2025-67733
    needs: user
    since: '7.0'
    what: a user who may run scripts can alter the replies to other clients
    fixed: ['7.2.13', '7.4.8', '8.0.6', '8.2.5', '8.4.2', '8.6.1']
  - id: CVE-2026-23631
    needs: user
    since: '7.0'
    what: a user who may run scripts and make replicas writable can execute arbitrary code on the replicas
    fixed: ['7.2.14', '7.4.9', '8.2.6', '8.4.3', '8.6.3']
  - id: CVE-2026-23479
    needs: user
    since: '7.2'
    what: any authenticated user can execute arbitrary code on the host
    fixed: ['7.2.14', '7.4.9', '8.2.6', '8.4.3', '8.6.3']
  - id: CVE-2025-32023
    needs: user
    what: a user who may write a HyperLogLog (PFADD) can execute arbitrary code on the host
    fixed: ['6.2.19', '7.2.10', '7.4.5', '8.0.3']
  - id: CVE-2026-25243
    needs: user
    what: a user who may run RESTORE can execute arbitrary code on the host
    fixed: ['7.2.14', '7.4.9', '8.2.6', '8.4.3', '8.6.3']
  - id: CVE-2026-66373
    needs: user
    what: a user who may run RESTORE can execute arbitrary code on the host
    fixed: ['6.2.23', '7.2.15', '7.4.10', '8.2.8', '8.4.5', '8.6.5', '8.8.1']
