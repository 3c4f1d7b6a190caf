---
DOCUMENTATION:
  name: citus_restore_plan
  short_description: To which moment a cluster is restored, and by which backups
  description: Each node goes to the host that it was backed up on; where the hosts are others, in their order.
  author: Cistern (@cistern)
  version_added: 0.1.0
  positional: found, nodes, journals, source, database, confirm
  options:
    _input:
      description: "V(latest), the name of a restore point, a time, or V(former)."
      type: str
      required: true
    found:
      description: "C(points) and C(backups), as M(cistern.core.citus_restore) returns them."
      type: dict
      required: true
    nodes:
      description: "The nodes, each with C(host), C(address), C(port), C(coordinates), C(stanza)."
      type: list
      elements: dict
      required: true
    journals:
      description: How far a restore is on each host.
      type: dict
      required: true
    source:
      description: The coordinator whose restore points are meant. Empty is this one, else the only one that there is.
      type: str
      default: ''
    database:
      description: The name that confirms a restore to a point at which the data had shrunk sharply.
      type: str
      default: ''
    confirm:
      description: The value of C(cistern_confirm).
      type: raw
EXAMPLES: |
  - name: Show what would be restored
    ansible.builtin.debug:
      msg: "{{ 'latest' | cistern.core.citus_restore_plan(found, nodes, {}) }}"
    vars:
      found:
        points: [{name: before-migration, at: 1797606354, of: db1, nodes: {"0": [db1, 1, 0/5000000, []]}}]
        backups: {db1: [{label: 20261218-150524F, at: 1797606324, timeline: 1, lsn: 0/4000000, bytes: 33554432}]}
      nodes: [{host: db1, address: 192.0.2.31, port: 5432, coordinates: true, stanza: db1}]
RETURN:
  _value:
    description: "C(errors), C(point), and for each host in C(nodes) what M(cistern.core.citus_restore) takes as C(plan)."
    type: dict
    sample:
      errors: []
      point: before-migration
      nodes:
        db1:
          point: before-migration
          label: 20261218-150524F
          bytes: 33554432
          timeline: 1
          group: 0
          addresses: {"0": [192.0.2.31, 5432]}
          stanza: db1
          goes_on: false
          let_in: false
