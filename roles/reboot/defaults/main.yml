---
# The variables are documented in meta/argument_specs.yml.

reboot_force: false
reboot_timeout: 600
