# Two hardened servers and an untrusted machine. Shared settings are in .config/molecule/config.yml.
