---
- name: Judge | Judge the evidence of all hosts
  cistern.core.doctor:
    deployments: "{{ __doctor_deployments }}"
    sentinels: "{{ __doctor_sentinels }}"
    cluster: "{{ __doctor_cluster }}"
    thresholds: "{{ __doctor_thresholds | combine(doctor_thresholds) }}"
    json: "{{ doctor_json }}"
  register: __doctor_judged
  run_once: true
  check_mode: false

- name: Judge | Fail where something is critical
  ansible.builtin.assert:
    that: __doctor_judged.counts.critical == 0 and not (doctor_strict | bool and __doctor_judged.counts.warning > 0)
    fail_msg: "[DOCTOR_CHECK_FAILED] {{ __doctor_judged.summary }}"
    quiet: true
  run_once: true
