fires:
  have:
    redis2:
      redis:
        updates: &updates
          redis-server: {version: '5:7.0.15-1', offered: '5:7.0.15-2', security: true, hold: true}
          redis-tools: {version: '5:7.0.15-1', offered: '5:7.0.15-2', security: true, hold: true}
      sentinel: {updates: *updates}
  findings:
    - redis2 REDIS_SECURITY_UPDATE_AVAILABLE
  finding:
    evidence: [[redis-server, '5:7.0.15-1', '5:7.0.15-2']]
    fix: >-
      ansible -i inventories/staging redis2 --become -m ansible.builtin.apt
      -a 'name=redis-server=5:7.0.15-2,redis-tools=5:7.0.15-2 policy_rc_d=101 allow_change_held_packages=true'
      && ansible -i inventories/staging redis2 --become -a 'apt-mark hold redis-server redis-tools'
      && ansible-playbook -i inventories/staging cistern.core.redis -e redis_restart_policy=rolling --limit redis1,redis2,redis3
quiet:
  # redis_version excludes the candidate.
  want: {hosts: {redis2: {redis_version: 7.0.15}}}
  have:
    redis2:
      redis:
        updates:
          redis-server: {version: '5:7.0.15-1', offered: '5:7.0.16-1', security: true, hold: false}
