---
# The reference for the role's variables. `make docs` generates docs/reference/etcd.md from it.
argument_specs:
  main:
    short_description: Provision the etcd cluster that Patroni uses
    description:
      - The role C(cistern.core.citus) applies this role to the group C(citus_etcd) if C(citus_ha) is true.
      - The certificates come from the Citus CA, with the C(citus_ca_*) variables of the first Citus node.
    options:
      etcd_address:
        description:
          - The IP address or host name at which the other members and the Citus nodes reach this member. It must also be the source
            address of the member's connections to the other members.
          - With a host name, etcd listens on all addresses.
          - B(On change:) fixed after creation. To move a member, replace it as described in C(docs/citus/etcd.md).
        type: str
        default: "{{ ansible_host | default(inventory_hostname) }}"
      etcd_client_port:
        description:
          - The port for Patroni.
          - B(On change:) fixed after creation. To move a member, replace it as described in C(docs/citus/etcd.md).
        type: int
        default: 2379
      etcd_peer_port:
        description:
          - The port for the other members.
          - B(On change:) fixed after creation. To move a member, replace it as described in C(docs/citus/etcd.md).
        type: int
        default: 2380
      etcd_metrics_port:
        description:
          - Port on which Prometheus scrapes the member over HTTP. It is open only if monitoring is enabled.
          - B(On change:) live. The etcd members restart one at a time.
        type: int
        default: 2381
