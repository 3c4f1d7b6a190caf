---
# The desired state, from plugins/plugin_utils/model/redis_proxy.py.

# The options of systemd_units
__redis_proxy_units: "{{ lookup('cistern.core.spec', 'redis_proxy.units') }}"
# The `proxy` option of redis_proxy_health, or None if the host has no listeners
__redis_proxy_health: "{{ lookup('cistern.core.spec', 'redis_proxy.health') }}"
