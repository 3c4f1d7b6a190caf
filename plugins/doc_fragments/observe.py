"""Documentation of the options that the modules observe, redis_observe and citus_observe share."""


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  packages: {description: Packages to look for., type: list, elements: str, default: []}
  files: {description: Files to look for., type: list, elements: str, default: []}
  claims: {description: "Resources that must be available on the host, such as ports.", type: dict}
  cache: {description: Cache jobs. Takes the options of M(cistern.core.systemd_units)., type: dict}
  backup: {description: Redis backup jobs. Takes the options of M(cistern.core.systemd_units)., type: dict}
  node_backup: {description: Citus backup jobs. Takes the options of M(cistern.core.systemd_units)., type: dict}
  backup_directory: {description: A Redis backup repository that is a directory., type: dict}
  node_backup_directory: {description: A Citus backup repository that is a directory., type: dict}
  pgbouncer: {description: PgBouncer. Takes the options of M(cistern.core.systemd_units)., type: dict}
  exporters: {description: Monitoring services. Takes the options of M(cistern.core.systemd_units)., type: dict}
  firewall: {description: Firewall rules. Takes the options of M(cistern.core.systemd_units)., type: dict}
  bus: {description: Rules for the Cluster bus. Takes the options of M(cistern.core.systemd_units)., type: dict}
"""
