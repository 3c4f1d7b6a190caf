---
added:
  - >-
    A CA can come from Ansible Vault, so that jobs in a fresh checkout work: ``redis_ca_certificate`` and ``redis_ca_key``,
    ``citus_ca_certificate`` and ``citus_ca_key``.
security:
  - Signing a certificate always uses pipelining, so that Ansible does not write the CA key to a temporary file on the controller.
