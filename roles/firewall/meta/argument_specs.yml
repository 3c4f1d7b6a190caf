---
# The reference for the role's variables. `make docs` generates docs/reference/firewall.md from it.
argument_specs:
  main:
    short_description: Restrict the Redis and Citus ports to their peers
    description:
      - A dedicated nftables table allows the peers and clients in the inventory, and rejects all other connections to these ports.
        Other ports and other tables are not affected.
      - Independently of this role, the exporters' systemd units accept remote connections only from Prometheus.
    options:
      cistern_firewall:
        description:
          - V(true) protects the ports of this inventory host. The inventory hosts of one machine share one table.
          - The rules cover only the ports in the inventory. After a port changes, the previous port is not filtered until the server closes it,
            so do not postpone that restart.
          - V(false) removes the rules. If it is not set, this role installs nothing, and a run refuses to change a machine that has its rules.
          - Whatever its value, the Redis role restricts a Cluster bus to the cluster's nodes.
          - B(On change:) live. V(false) removes the rules. Deleting the variable is refused while a machine has rules.
        type: bool
      firewall_allow:
        description:
          - Additional addresses and networks that may connect to the protected ports, such as V(198.51.100.0/24). The Ansible
            controller does not need to be listed.
          - This does not apply to the Redis Cluster bus, which has no authentication and is open only to the cluster's nodes.
          - B(On change:) live. Removing the address of a connected client is refused, unless O(firewall_on_blocked_clients) is V(drop).
        type: list
        elements: str
        default: []
      firewall_source_addresses:
        description:
          - Source IP addresses of this machine's outgoing connections. Set it if they differ from its addresses in the inventory or in DNS.
          - A Cluster bus admits these addresses whatever the value of O(cistern_firewall).
          - B(On change:) live. Removing the address of a connected client is refused, unless O(firewall_on_blocked_clients) is V(drop).
        type: list
        elements: str
        default: []
      firewall_on_blocked_clients:
        description:
          - What to do if the new rules would block a client that is connected now. V(refuse) fails without changes and lists
            the clients. V(drop) applies the rules; existing connections stay open, and new ones are rejected.
          - B(On change:) live. It affects only later changes of the rules.
        type: str
        choices: [refuse, drop]
        default: refuse
