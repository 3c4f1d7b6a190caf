# A contributor's machine or CI runner, on which the tests run the lab's set-up scripts.
all:
  vars:
    lab_network: setup
    lab_subnet: 10.213.2.0/24
  children:
    workstation:
      hosts:
        workstation1: {ansible_host: 10.213.2.11}
