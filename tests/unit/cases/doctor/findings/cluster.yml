cluster-address:
  fires:
    have:
      feed1:
        redis:
          node:
            entries: &at-another-address
              id-feed2:
                endpoint: 203.0.113.5 6379
      feed3:
        redis:
          node:
            entries: *at-another-address
      feed4:
        redis:
          node:
            entries: *at-another-address
    findings:
      - feed2 CLUSTER_ADDRESS
    finding:
      evidence: [203.0.113.5 6379, 192.0.2.22 6379]
      fix: ansible-playbook -i inventories/staging cistern.core.redis
  quiet:
    # Only one node has an outdated address.
    have:
      feed1:
        redis:
          node:
            entries:
              id-feed2:
                endpoint: 203.0.113.5 6379

cluster-bus-blocked:
  # feed3 can still open connections to the other nodes, so they do not mark it as failed.
  fires:
    have:
      feed2:
        redis:
          node:
            unanswered:
              id-feed3: 12
      feed4:
        redis:
          node:
            entries:
              id-feed3:
                connected: false
    findings:
      - feed2 CLUSTER_BUS_BLOCKED
    finding:
      message: [feed3, 16379]
      evidence: [[feed2, feed4]]
      fix: timeout -v 5 bash -c 'true </dev/tcp/$0/$1 && echo open' 192.0.2.23 16379
  quiet:
    # The ping was sent only a moment ago.
    have:
      feed2:
        redis:
          node:
            unanswered:
              id-feed3: 1

cluster-bus-open:
  fires:
    have:
      feed2:
        redis:
          config:
            tls-cluster: "no"
    findings:
      - feed2 CLUSTER_BUS_OPEN
    finding:
      message: [feed]
      evidence: [[16379, 16380], [192.0.2.21, 192.0.2.22, 192.0.2.23]]
      fix: nft list ruleset
  quiet:
    have:
      feed2:
        redis:
          config:
            tls-port: "0"

cluster-duplicate-node-id:
  fires:
    have:
      feed5: {redis: {node: {id: id-feed4}}}
    # The other nodes list the copied ID at the address of feed4, as a replica of a primary on the machine of feed5.
    findings: [feed4 CLUSTER_DUPLICATE_NODE_ID, feed5 CLUSTER_ADDRESS, feed5 CLUSTER_REPLICA_COLOCATED]
    finding:
      message: [feed4, feed5]
      fix: redis-cli --askpass -p 6380 cluster nodes
  quiet:
    have:
      feed5: {redis: {node: {id: id-feed5}}}

cluster-epochs:
  fires:
    have:
      feed1:
        redis:
          node:
            entries:
              id-feed1:
                epoch: 2
    findings:
      - feed1 CLUSTER_EPOCHS
    finding:
      message: [feed1, feed2]
      evidence: [2]
      fix: redis-cli --askpass cluster bumpepoch
  quiet:
    # A replica has the epoch of its primary.
    have:
      feed6:
        redis:
          node:
            entries:
              id-feed6:
                epoch: 2

cluster-foreign-node:
  fires:
    have:
      feed6:
        redis:
          node:
            id: id-new
            keys: 0
            entries:
              id-feed1: gone
              id-feed2: gone
              id-feed3: gone
              id-feed4: gone
              id-feed5: gone
              id-feed6: gone
              id-new: {endpoint: 192.0.2.23 6380, flags: [master], primary_id: '', epoch: 0, connected: true, slots: []}
              id-other: {endpoint: 192.0.2.99 6379, flags: [master], primary_id: '', epoch: 0, connected: true, slots: []}
    findings: [feed6 CLUSTER_FOREIGN_NODE]
    finding:
      message: [feed6, 192.0.2.99]
      fix: redis-cli --askpass -p 6380 cluster nodes
  quiet:
    have:
      feed6: {redis: {node: {keys: 0}}}

cluster-joining-node-has-keys:
  fires:
    have:
      feed6:
        redis:
          node:
            id: id-new
            keys: 5
            entries:
              id-feed1: gone
              id-feed2: gone
              id-feed3: gone
              id-feed4: gone
              id-feed5: gone
              id-feed6: gone
              id-new:
                endpoint: 192.0.2.23 6380
                flags:
                  - master
                primary_id: ""
                epoch: 0
                connected: true
                slots: []
    findings:
      - feed6 CLUSTER_JOINING_NODE_HAS_KEYS
    finding:
      message: [feed6, 5, feed]
      evidence: [FLUSHALL]
      fix: redis-cli --askpass -p 6380 cluster nodes
  quiet:
    # A replica that belongs to the cluster has the keys of its primary.
    have:
      feed6:
        redis:
          node:
            keys: 5

cluster-keys-stray:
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

cluster-machine-majority:
  # A promoted replica runs on the same machine as another primary.
  fires:
    have:
      feed2:
        redis:
          node:
            entries: &feed4-took-over
              id-feed2:
                primary_id: id-feed4
                slots: []
              id-feed4:
                primary_id: ""
                epoch: 4
                slots:
                  - 5461-10922
      feed4:
        redis:
          node:
            entries: *feed4-took-over
    findings:
      - feed1 CLUSTER_MACHINE_MAJORITY
    finding:
      message: [feed1, feed4, 2, 3]
      evidence: [192.0.2.21]
      fix: ansible-playbook -i inventories/staging cistern.core.redis
  quiet:
    # All three replicas were promoted, so each machine still has one primary.
    have:
      feed1:
        redis:
          node:
            entries: &two-took-over
              id-feed1:
                primary_id: id-feed6
                slots: []
              id-feed3:
                primary_id: id-feed5
                slots: []
              id-feed2:
                primary_id: id-feed4
                slots: []
              id-feed4:
                primary_id: ""
                epoch: 4
                slots:
                  - 5461-10922
              id-feed5:
                primary_id: ""
                epoch: 5
                slots:
                  - 10923-16383
              id-feed6:
                primary_id: ""
                epoch: 6
                slots:
                  - 0-5460
      feed2:
        redis:
          node:
            entries: *two-took-over
      feed3:
        redis:
          node:
            entries: *two-took-over
      feed4:
        redis:
          node:
            entries: *two-took-over
      feed5:
        redis:
          node:
            entries: *two-took-over
      feed6:
        redis:
          node:
            entries: *two-took-over

cluster-node-gone:
  fires:
    have:
      feed2:
        redis:
          node:
            entries:
              id-former:
                endpoint: 192.0.2.99 6379
                flags:
                  - slave
                  - fail
                primary_id: id-feed1
                epoch: 1
                connected: false
                slots: []
    findings:
      - feed1 CLUSTER_NODE_GONE
    finding:
      message: [feed]
      evidence: [[id-former, 192.0.2.99 6379], feed1]
      fix: >-
        (IFS= read -rsp 'Password: ' REDISCLI_AUTH; export REDISCLI_AUTH;
        for node in 192.0.2.21:6379 192.0.2.22:6379 192.0.2.23:6379 192.0.2.21:6380 192.0.2.22:6380 192.0.2.23:6380;
        do redis-cli -u redis://$node cluster forget id-former; done)
  quiet:
    # The node is declared as leaving.
    want:
      deployments:
        feed:
          leaving:
            - host: feed7
              address: 192.0.2.99
              port: 6379
              bus_port: 16379
              machine: 192.0.2.99 22
              zone: ""
              maxmemory: 0
    have:
      feed2:
        redis:
          node:
            entries:
              id-former:
                endpoint: 192.0.2.99 6379
                flags:
                  - slave
                  - fail
                primary_id: id-feed1
                epoch: 1
                connected: false
                slots: []

cluster-not-joined:
  fires:
    have:
      feed6:
        redis:
          node:
            id: id-new
            ok: false
            keys: 0
            entries:
              id-feed1: gone
              id-feed2: gone
              id-feed3: gone
              id-feed4: gone
              id-feed5: gone
              id-feed6: gone
              id-new:
                endpoint: 192.0.2.23 6380
                flags:
                  - master
                primary_id: ""
                epoch: 0
                connected: true
                slots: []
    findings:
      - feed6 CLUSTER_NOT_JOINED
    finding:
      message: [feed]
      fix: ansible-playbook -i inventories/staging cistern.core.redis
  quiet:
    have:
      feed6:
        redis:
          node:
            epoch: 2

cluster-replica-colocated:
  fires:
    have:
      feed4:
        redis:
          node:
            entries:
              id-feed4:
                primary_id: id-feed1
      feed6:
        redis:
          node:
            entries:
              id-feed6:
                primary_id: id-feed2
    findings:
      - feed4 CLUSTER_REPLICA_COLOCATED
    finding:
      message: [feed1]
      fix: ansible-playbook -i inventories/staging cistern.core.redis
  quiet:
    # Each replica now follows a different primary, but still one on another machine.
    have:
      feed4:
        redis:
          node:
            entries:
              id-feed4:
                primary_id: id-feed3
      feed5:
        redis:
          node:
            entries:
              id-feed5:
                primary_id: id-feed1
      feed6:
        redis:
          node:
            entries:
              id-feed6:
                primary_id: id-feed2

cluster-replicas-missing:
  fires:
    have:
      feed6:
        redis:
          unit:
            active: inactive
            sub: dead
            pid: 0
          responds: false
          login: ""
          sockets: []
          endpoints:
            127.0.0.1 6380:
              connects: false
            192.0.2.23 6380:
              connects: false
          node: gone
          info: gone
          later: gone
          config: gone
    findings:
      - feed6 REDIS_STOPPED
      - feed1 CLUSTER_REPLICAS_MISSING
    finding:
      message: [feed1, 0, 1, 33.3 %]
      evidence: [[5461, 0-5460]]
      fix: ansible-playbook -i inventories/staging cistern.core.redis
  quiet:
    # The replica was not queried.
    have:
      feed6: gone

cluster-settings:
  fires:
    have:
      feed3:
        redis:
          config:
            cluster-node-timeout: "15000"
    findings:
      - feed1 CLUSTER_SETTINGS
    finding:
      message: [feed, cluster-node-timeout]
      evidence: [[feed1, 5000], [feed3, '15000']]
      fix: ansible-playbook -i inventories/staging cistern.core.redis
  quiet:
    # This setting may differ between nodes.
    have:
      feed3:
        redis:
          config:
            maxclients: "500"

cluster-slot-ownership-conflict:
  fires:
    have:
      feed6:
        redis:
          node:
            id: id-new
            keys: 0
            entries:
              id-feed1: gone
              id-feed2: gone
              id-feed3: gone
              id-feed4: gone
              id-feed5: gone
              id-feed6: gone
              id-new: {endpoint: 192.0.2.23 6380, flags: [master], primary_id: '', epoch: 9, connected: true, slots: [0-99]}
    findings: [feed6 CLUSTER_SLOT_OWNERSHIP_CONFLICT]
    finding:
      message: [feed6, feed, 0-99]
      fix: redis-cli --askpass -p 6380 cluster nodes
  quiet:
    have:
      feed6: {redis: {node: {keys: 0}}}

cluster-slots-open:
  fires:
    have:
      feed1:
        redis:
          node:
            open_slots:
              - slot: 7
                state: migrating
                node: id-feed2
      feed2:
        redis:
          node:
            open_slots:
              - slot: 7
                state: importing
                node: id-feed1
    findings:
      - feed1 CLUSTER_SLOTS_OPEN
    finding:
      message: [feed]
      evidence: [[feed1, 1, 7, migrating, feed2], [feed2, 1, 7, importing, feed1]]
      fix: ansible-playbook -i inventories/staging cistern.core.redis
  quiet:
    have:
      feed2:
        redis:
          node:
            entries:
              id-feed2:
                epoch: 4
                slots:
                  - "7"
                  - 5461-10922

cluster-slots-uncovered:
  # A slot was removed from feed2, but the other nodes still list feed2 as its owner.
  fires:
    have:
      feed2:
        redis:
          node:
            entries:
              id-feed2:
                slots:
                  - 5462-10922
    findings:
      - feed1 CLUSTER_SLOTS_UNCOVERED
    finding:
      message: [feed, 1, 5461]
      fix: ansible-playbook -i inventories/staging cistern.core.redis
  quiet:
    have:
      feed1:
        redis:
          node:
            entries:
              id-feed1:
                epoch: 4
                slots:
                  - 0-5461
      feed2:
        redis:
          node:
            entries:
              id-feed2:
                slots:
                  - 5462-10922

cluster-state-fail:
  fires:
    have:
      feed3:
        redis:
          node:
            ok: false
    findings:
      - feed3 CLUSTER_STATE_FAIL
    finding:
      message: [feed3, CLUSTERDOWN]
      evidence: [[feed1, feed2, feed4, feed5, feed6]]
      fix: redis-cli --askpass cluster info
  quiet:
    # Full coverage is required and one slot is unserved, which is reported instead.
    have:
      feed2:
        redis:
          node:
            entries:
              id-feed2:
                slots:
                  - 5462-10922
      feed3:
        redis:
          config:
            cluster-require-full-coverage: "yes"
          node:
            ok: false
    findings:
      - feed1 CLUSTER_SLOTS_UNCOVERED
      - feed1 CLUSTER_SETTINGS

cluster-unknown-node:
  fires:
    have:
      feed2:
        redis:
          node:
            entries:
              id-unknown:
                endpoint: 192.0.2.99 6379
                flags:
                  - master
                primary_id: ""
                epoch: 4
                connected: true
                slots:
                  - "12000"
    findings:
      - feed1 CLUSTER_UNKNOWN_NODE
    finding:
      message: [feed, 192.0.2.99 6379]
      evidence: [[id-unknown, 192.0.2.99 6379], [1, 12000]]
      fix: redis-cli --askpass cluster nodes
  quiet:
    # The node is still in the handshake and is not a member.
    have:
      feed2:
        redis:
          node:
            entries:
              id-unknown:
                endpoint: 192.0.2.99 6379
                flags:
                  - handshake
                primary_id: ""
                epoch: 0
                connected: true
                slots: []
