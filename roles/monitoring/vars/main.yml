---
# See plugins/plugin_utils/model/monitoring.py.
__monitoring_packages: "{{ lookup('cistern.core.spec', 'monitoring.packages') }}"
__monitoring_conflicts: "{{ lookup('cistern.core.spec', 'monitoring.conflicts') }}"
