---
security:
  - >-
    The roles enable pipelining for their own tasks, so passwords and keys no longer pass through ``~/.ansible/tmp`` on the hosts. Configurations
    are tested in ``/run`` instead of ``/tmp``. If sudo has ``requiretty``, exempt the SSH user from it or set ``ansible_ssh_pipelining: false``
    before you upgrade.
