---
# See plugins/plugin_utils/model/firewall.py.
__firewall_state: "{{ lookup('cistern.core.spec', 'firewall.state') }}"
__firewall_refusal: "{{ lookup('cistern.core.spec', 'firewall.refusal') }}"
__firewall_election: "{{ lookup('cistern.core.spec', 'firewall.election') }}"
__firewall_units: "{{ lookup('cistern.core.spec', 'firewall.units') }}"
