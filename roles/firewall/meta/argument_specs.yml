---
# The one reference of the role's variables; docs/reference/firewall.md is generated from it (`make docs`).
argument_specs:
  main:
    short_description: The ports of Redis and Citus, open for exactly their peers
    description:
      - A table of its own in nftables lets in whom the inventory implies, and refuses everybody else at these ports. Other
        ports and other tables are left alone.
      - The exporters let in the group C(monitoring) alone by their units too, whatever is written here.
    options:
      cistern_firewall:
        description:
          - V(true) protects the ports of this inventory host. The inventory hosts of one machine share one table.
          - V(false) removes the rules. If it is not set, nothing is installed, and a run refuses to change a machine that has rules.
        type: bool
      firewall_allow:
        description:
          - Addresses and networks that reach these ports besides, such as V(198.51.100.0/24). The machine that Ansible runs on
            needs none of them.
          - The bus of a Redis Cluster is for its nodes alone, as it has no password.
        type: list
        elements: str
        default: []
      firewall_addresses:
        description:
          - Addresses from which this machine speaks to the others, where the inventory has a name for it, or others than these.
        type: list
        elements: str
        default: []
      firewall_strangers:
        description:
          - What is done where somebody is connected now whom new rules would keep out. With V(refuse) nothing is changed, and
            the run says who. With V(drop) they stay connected, and are refused the next time.
        type: str
        choices: [refuse, drop]
        default: refuse
