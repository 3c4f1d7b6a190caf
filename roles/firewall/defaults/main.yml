---
# What each variable means is said in meta/argument_specs.yml, the one reference; here are the values alone.

# cistern_firewall has no default: unset and false differ on a machine that has rules.
firewall_allow: []
firewall_addresses: []
firewall_strangers: refuse
