---
# No task changes a host.

- name: Check the health of the hosts
  vars: {ansible_pipelining: true}
  block:
    - name: Validate the doctor role's variables
      cistern.core.doctor_check:
      run_once: true
      check_mode: false

    # A change of TLS takes several runs. Later tasks report a host that cannot be read.
    - name: Read the servers' current TLS settings  # noqa: ignore-errors
      cistern.core.redis_tls_state:
      register: __redis_tls_state
      when: __doctor_services.redis
      timeout: "{{ doctor_timeout }}"
      ignore_unreachable: true
      ignore_errors: true
      # Together with ignore_unreachable, this keyword would end the play without a message.
      any_errors_fatal: false
      check_mode: false

    - name: Validate the Redis variables
      cistern.core.redis_check:
        diagnosing: true
      register: __redis_check
      run_once: true
      check_mode: false
      when: __doctor_services.redis

    - name: Validate the Citus variables
      cistern.core.citus_check:
        diagnosing: true
      register: __citus_check
      run_once: true
      check_mode: false
      when: __doctor_services.citus

    # An unreachable or slow host is reported as a finding and does not fail the play.
    - name: Inspect the hosts  # noqa: ignore-errors - failed_when does not apply to a timeout
      cistern.core.doctor_probe:
      register: __doctor_probe_result
      timeout: "{{ doctor_timeout }}"
      ignore_unreachable: true
      ignore_errors: true
      failed_when: false
      check_mode: false

    - name: Probe the services of hosts that timed out  # noqa: ignore-errors - failed_when does not apply to a timeout
      cistern.core.doctor_probe:
        clients_only: true
      register: __doctor_client_probe_result
      timeout: "{{ [doctor_timeout | int, 30] | max }}"
      ignore_unreachable: true
      ignore_errors: true
      failed_when: false
      check_mode: false
      when: __doctor_has_timed_out

    - name: Report the findings
      cistern.core.doctor:
        json: "{{ doctor_json }}"
      register: __doctor_report
      run_once: true
      check_mode: false
  rescue:
    - name: Write the errors to the JSON report
      cistern.core.doctor:
        json: "{{ doctor_json }}"
        incomplete: true
      run_once: true
      check_mode: false

    - name: Fail because the health of the hosts is unknown
      ansible.builtin.fail:
        msg: "[DOCTOR_INCOMPLETE] The doctor could not check the hosts. Correct the errors above."
      run_once: true

- name: Fail on critical findings, or on warnings in strict mode
  ansible.builtin.assert:
    that: __doctor_report.counts.critical == 0 and not (doctor_strict | bool and __doctor_report.counts.warning > 0)
    fail_msg: "[DOCTOR_CHECK_FAILED] {{ __doctor_report.summary }}"
    quiet: true
  run_once: true
  vars: {ansible_pipelining: true}
