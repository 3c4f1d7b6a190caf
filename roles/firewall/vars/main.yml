---
# What the role derives from its variables. Tasks read these names and decide nothing themselves.

__firewall_machine: "{{ __firewall_check.machines[inventory_hostname] }}"
# one entry for each port that is guarded; without any nothing is there
__firewall_doors: "{{ __firewall_machine.doors }}"

__firewall_program: /usr/local/lib/cistern/firewall.py
__firewall_rules: /etc/cistern/firewall.nft
__firewall_unit: cistern-firewall.service
__firewall_files:
  - {path: /etc/cistern, owner: root, group: root, mode: '0755'}
  - {path: /usr/local/lib/cistern, owner: root, group: root, mode: '0755'}
  - source: usr/local/lib/cistern/firewall.py
    path: "{{ __firewall_program }}"
    owner: root
    group: root
    mode: '0644'
  - source: etc/systemd/system/cistern-firewall.service
    path: "/etc/systemd/system/{{ __firewall_unit }}"
    owner: root
    group: root
    mode: '0644'
  - template: etc/cistern/firewall.nft.j2
    path: "{{ __firewall_rules }}"
    owner: root
    group: root
    mode: '0644'
__firewall_left_files:
  - {path: "{{ __firewall_program }}", owner: root, group: root, mode: '0644', absent: true}
  - {path: "/etc/systemd/system/{{ __firewall_unit }}", owner: root, group: root, mode: '0644', absent: true}
  - {path: "{{ __firewall_rules }}", owner: root, group: root, mode: '0644', absent: true}
  - {path: /var/lib/cistern/firewall.nft, owner: root, group: root, mode: '0644', absent: true}

# the candidate asks nftables, and who is connected
__firewall_checks:
  - command: [python3, "{root}{{ __firewall_program }}", check, "{{ firewall_strangers }}", "{root}{{ __firewall_rules }}"]
    files: ["{{ __firewall_rules }}", "{{ __firewall_program }}"]

# a machine that has no doors and had none is not asked
__firewall_is_needed: >-
  {{ __firewall_doors != [] or __firewall_files[3].path in ((__observed | default(__redis_observed | default({}))).facts.programs
     | default([__firewall_files[3].path])) }}

# -- what the module systemd_units is told
__firewall_units_args:
  files: "{{ __firewall_files if __firewall_doors else __firewall_left_files }}"
  units:
    - name: "{{ __firewall_unit }}"
      # it is restarted for nothing: between its stop and its start all ports are open
      files: []
      reloads: ["{{ __firewall_rules }}", "{{ __firewall_program }}", "/etc/systemd/system/{{ __firewall_unit }}"]
      intact: [python3, "{{ __firewall_program }}", intact]
      absent: "{{ __firewall_doors == [] }}"
  checks: "{{ __firewall_checks if __firewall_doors else [] }}"
  packages: "{{ ['nftables'] if __firewall_doors else [] }}"
  # once for their package; a check run, which does not install it, then tells what would come
  waits: "{{ __firewall_applied is not defined }}"
