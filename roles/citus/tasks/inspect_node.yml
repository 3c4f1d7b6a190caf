---
# One module call returns the host's facts and the node's drift. The coordinator also reports the cluster's drift.

- name: Inspect the node
  cistern.core.observe:
    requests: ["{{ __citus_observation }}"]
    reuse: "{{ __site_is_unchanged | default(false) and (ansible_check_mode or __citus_observed is not defined) }}"
  register: __citus_observed
  check_mode: false
