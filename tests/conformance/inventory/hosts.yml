# One host for each supported major Redis version that the lab can run.
all:
  vars:
    lab_network: conformance
    lab_subnet: 10.213.4.0/24
  hosts:
    redis7: {ansible_host: 10.213.4.11, lab_suite: bookworm}
    redis8: {ansible_host: 10.213.4.12, lab_suite: trixie}
