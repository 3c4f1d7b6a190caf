---
added:
  - A CA's ``ca.key`` can be encrypted with Ansible Vault.
  - A run that creates a CA warns that the directory must be kept (``TLS_CA_NEW``).
changed:
  - >-
    ``redis_ca_dir`` and ``citus_ca_dir`` default to ``.cistern-pki/`` in the inventory directory, because Ansible parsed ``pki/`` as
    inventory. An existing CA in ``pki/`` remains in use, with a warning that explains how to move it.
  - "``TLS_CA_LOST`` is reported before any host changes, and also stops ``redis_restart.yml`` and ``citus_upgrade.yml``."
removed:
  - The internal filter ``redis_certificates_without_authority``.
fixed:
  - >-
    A run without the CA no longer creates a second one when the hosts that have certificates are unreachable or excluded by ``--limit``
    (``TLS_CA_HOSTS_UNCHECKED``).
  - Creating a CA no longer overwrites an existing ``ca.key`` whose ``ca.crt`` is missing.
security:
  - A new CA directory contains a ``.gitignore`` that excludes private keys.
  - The passwords of the example inventories are refused (``VAR_PASSWORD_PUBLISHED``).
