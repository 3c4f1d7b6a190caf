---
# meta/argument_specs.yml documents these variables.

# cistern_firewall has no default: unset and false differ on a machine that has rules.
firewall_allow: []
firewall_source_addresses: []
firewall_on_blocked_clients: refuse
