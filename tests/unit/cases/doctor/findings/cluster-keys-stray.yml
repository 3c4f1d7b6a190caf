fires:
  have:
    feed2:
      redis:
        node:
          stray:
            - "5"
            - 7-9
            - "11000"
  findings:
    - feed2 CLUSTER_KEYS_STRAY
  finding:
    evidence: [[5, 5, 7-9, 11000], feed1, ansible-playbook -i inventories/staging cistern.core.redis]
    fix: >-
      (IFS= read -rsp 'Password: ' REDISCLI_AUTH; export REDISCLI_AUTH;
      for slot in 5 $(seq 7 9); do redis-cli cluster setslot $slot importing id-feed1; done)
quiet:
  have:
    feed2:
      redis:
        node:
          stray: []
          keys: 0
