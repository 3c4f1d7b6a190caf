---
# Derived values. See plugins/plugin_utils/model/cache.py.
__cache_data_files: "{{ lookup('cistern.core.spec', 'cache.data_files') }}"
__cache_warm_request: "{{ lookup('cistern.core.spec', 'cache.warm_request') }}"
__cache_warm_problem: "{{ lookup('cistern.core.spec', 'cache.warm_problem') }}"
__cache_invalidate_problem: "{{ lookup('cistern.core.spec', 'cache.invalidate_problem') }}"
