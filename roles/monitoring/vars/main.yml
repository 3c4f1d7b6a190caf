---
# See plugins/plugin_utils/model/monitoring.py.
__monitoring_state: "{{ lookup('cistern.core.spec', 'monitoring.state') }}"
__monitoring_prerequisites: "{{ lookup('cistern.core.spec', 'monitoring.prerequisites') }}"
__monitoring_units: "{{ lookup('cistern.core.spec', 'monitoring.units') }}"
__monitoring_conflicts: "{{ lookup('cistern.core.spec', 'monitoring.conflicts') }}"
