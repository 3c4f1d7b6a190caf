"""The desired state of the Redis instance of one inventory host, and of the packages and files of its machine."""

import functools
import hashlib
import os.path
import re

from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils.redis import flavors, modes
from ...module_utils.redis.tls import DIRECTORY, ENDPOINTS
from ..cache import acl_rules
from ..common import repositories
from ..common.certificates import read_ca_settings
from ..redis import certificates, directives, instance, packages, schema, tls, users
from .base import Model, build_file_spec, build_python_package_file_specs

APT_KEY = "/etc/apt/keyrings/cistern-redis.asc"
# The template fills in the suite, because it is the release that the host reports.
VENDOR_REPOSITORY = {"uri": "https://packages.redis.io/deb", "components": ["main"], **repositories.REDIS_KEY}
DROP_IN_TEMPLATES = "etc/systemd/system/redis-server.service.d"
TLS_PROTOCOLS = "TLSv1.2 TLSv1.3"
# The units of packages.redis.io wait for a notification, but leave this directive to the configuration file. Debian's
# units pass the same value, which the server then writes to its file.
SUPERVISED = "systemd"
WILDCARD_ADDRESSES = ("*", "::*", "0.0.0.0", "::")


def is_ip_address(address):
    return bool(re.match(r"[0-9.]+$|.*:", str(address)))


def compute_sha256(text):
    return hashlib.sha256(text.encode()).hexdigest()


class RedisHost(Model):
    """The state that a host's Redis instance and Sentinel share: validation results, packages and certificates."""

    @functools.cached_property
    def check(self):
        """The result of the inventory validation (redis_check) that ran before any host was contacted."""
        return self.require_registered_result("__redis_check")

    @functools.cached_property
    def plan(self):
        """The result of comparing the inventory with the hosts' current state (redis_check), or {} before that task."""
        result = self.get_registered_result("__redis_plan")
        return result if result.get("id") == self.check.get("id") else {}

    @property
    def flavor(self):
        return flavors.get_flavor_by_name(self["redis_flavor"])

    @property
    def config_directory(self):
        # CONFIG REWRITE, which every failover runs, creates a temporary file here. These are the package's permissions.
        return build_file_spec(self.flavor.config_directory, "2770", self.flavor.name)

    def is_custom_log(self, path, program):
        """Whether a log file is not covered by the logrotate rule in the package of `program`."""
        return path != "" and not re.match(rf"{self.flavor.log_directory}/{program}[^/]*\.log$", path)

    @property
    def selected(self):
        return self.plan.get("selected", {})

    @property
    def deployments(self):
        """All Redis deployments by name, each with the TLS settings that this playbook run applies.

        Enabling or disabling TLS takes several runs, so these settings may not match redis_tls yet.
        """
        return self.plan.get("deployments", self.check["deployments"])

    @property
    def observed(self):
        return self.get_registered_result("__redis_observed")

    @property
    def has_instance(self):
        return self.host in self.check["instances"]

    @property
    def has_sentinel(self):
        return self.host in self.check["sentinels"]

    @property
    def machine(self):
        """The settings shared by all inventory hosts on this host's machine, such as the highest tcp_backlog.

        inventory.describe_machine_wide_settings() explains the keys.
        """
        return self.check["machines"][self.host]

    @property
    def is_monitored(self):
        return bool(self.groups["monitoring"])

    @property
    def failed_hosts(self):
        """The hosts that failed during this run. A host that was unreachable from the start does not count."""
        others = {*self["ansible_play_hosts"], *self.selected.get("unreachable", [])}
        return [name for name in self["ansible_play_hosts_all"] if name not in others]

    def select_deployments(self, hosts):
        """Return the names of the deployments that have an instance among these hosts."""
        hosts = set(hosts)
        return {name for name, members in self.check["members"].items() if not hosts.isdisjoint(members["instances"])}

    def select_hosts_on_machine(self, hosts):
        """Return the inventory hosts among `hosts` that are on this host's machine."""
        get_machine = self.inventory.get_ssh_address_and_port
        return [name for name in hosts if get_machine(name) == get_machine(self.host)]

    def get_sentinel_passwords(self, deployment):
        """Return [password of cistern-admin, password of default] for a deployment's Sentinels, or [] without any."""
        if not deployment.get("sentinels"):
            return []
        variables = self.inventory[deployment["sentinels"][0]["host"]]
        related = users.select_deployments_sharing_sentinels(deployment, self.deployments.values())
        admin = variables["redis_sentinel_admin_password"] or users.derive_sentinel_admin_password(
            self.inventory[each["nodes"][0]["host"]]["redis_password"] for each in related
        )
        is_anonymous = boolean(variables["redis_sentinel_anonymous_discovery"], strict=False)
        return [admin, "" if is_anonymous else variables["redis_sentinel_password"]]

    def list_hosts_pending_restart(self, register):
        """Return the hosts that need a restart according to their registered result `register`."""
        return [host for host, result in self.collect_registered_results(register).items() if result.get("pending")]

    @property
    def has_rolling_restart_policy(self):
        return self["redis_restart_policy"] == "rolling"

    @property
    def changed_deployments(self):
        """The deployments in which this run has changed an instance or will restart one."""
        results = self.collect_registered_results("__redis_configured").items()
        return self.select_deployments(
            host
            for host, result in results
            if result.get("changed") or (self.has_rolling_restart_policy and result.get("pending"))
        )

    def list_certificate_names(self, bind):
        bound = [address for each in bind if (address := str(each).removeprefix("-")) not in WILDCARD_ADDRESSES]
        local = ["127.0.0.1", "::1", "localhost"]
        names: dict = {}
        for name in [self["redis_address"], *bound, *local, *self["redis_certificate_names"]]:
            names.setdefault(str(name).lower(), name)
        return list(names.values())

    def describe_certificate_authority(self, deployment, host):
        """Return a deployment's certificate authority (CA) settings, from the variables of one of its instances."""
        return {
            **read_ca_settings(self.inventory[host], "redis"),
            "host": self.host,
            "name": f"CA of the Redis deployment {deployment}",
        }

    def describe_certificate(self, authority, deployment, server, bind, reason, clients, rotate):
        """Return a server's certificate paths, names and CAs, as the `certificate` option of the modules.

        `reason` is why the run issues a new certificate, or "".
        """
        signed = self.get_registered_result("__certificates_signed").get("certificate", "") if reason else ""
        names = self.list_certificate_names(bind)
        return certificates.describe_server_certificate(authority, deployment, server, names, rotate, signed, clients)

    def plan_certificate_issuance(self, report, deployments, authority, server, issues_client=True):
        """Return which certificates must be issued, and the options for issuing them in tasks/certificates.yml.

        `report` is the observed state of the instance or the Sentinel.
        """
        reason, client_reason = report.get("certificate", ""), report.get("client_certificate", "")
        client_reason = client_reason if issues_client else ""
        days = self["redis_certificate_days"]
        client = {"owner": "root", "common_name": f"programs of {self.host}"[:64], "names": [], "days": days}
        return {
            # A server that does not respond may be rejecting connections because it trusts the wrong CAs.
            "is_needed": bool(reason or client_reason or not report.get("trusts", True)),
            "reason": reason,
            "client_reason": client_reason,
            "authority": authority,
            "trust_files": [
                file
                for each in deployments
                for file in certificates.list_ca_bundle_and_tls_endpoint_files(each, authority)
            ],
            "server": {**server, "owner": self.flavor.name, "common_name": self.host[:64], "days": days},
            "client": {**(server["client"] or {}), **client},
        }

    # Packages

    @property
    def repository(self):
        """The APT repository for Redis (see repositories.describe()), or {} for the distribution's packages."""
        if self["redis_package_source"] == "distribution":
            return {}
        vendor = VENDOR_REPOSITORY if self["redis_package_source"] == "redis.io" else None
        return repositories.describe("redis_apt_repository", self["redis_apt_repository"], vendor)

    @property
    def key_url(self):
        key = self.repository.get("key", "")
        return key if repositories.is_url(key) else ""

    @property
    def source_pattern(self):
        """A regular expression that matches a file of APT sources that lists the repository, or ""."""
        if not self.repository:
            return ""
        suite = self.repository.get("suite") or self.observed.get("facts", {}).get("release", "")
        uri = re.escape(self.repository["uri"].rstrip("/"))
        return rf"(?ms)\A(?=.*^[^#\n]*{uri}/?\s)(?=.*\s{re.escape(suite)}\s)"

    @property
    def apt_files(self):
        """The file specifications of the APT version pin, the APT source, and a locally stored signing key."""
        source = {**self.repository, "key_path": APT_KEY}
        files = [
            build_file_spec(
                "/etc/apt/preferences.d/cistern-redis.pref",
                template="etc/apt/preferences.d/redis.pref.j2",
                absent=self["redis_version"] == "",
            ),
            build_file_spec(
                "/etc/apt/sources.list.d/cistern-redis.sources",
                template="etc/apt/sources.list.d/redis.sources.j2",
                vars={"repository": source, "release": self.observed.get("facts", {}).get("release", "")},
                absent=not self.repository,
            ),
        ]
        has_local_key = self.repository and not self.key_url
        return files + ([build_file_spec(APT_KEY, source=self.repository["key"])] if has_local_key else [])

    @property
    def files_to_inspect(self):
        return self.apt_files + ([build_file_spec(APT_KEY)] if self.key_url else [])

    @property
    def upgrade_exclusion_files(self):
        """The file specifications that exclude Redis from unattended upgrades and from restarts by needrestart."""
        absent = self.is_enabled("redis_unattended_upgrades")
        return [
            build_file_spec(f"/{path}", template=f"{path}.j2", absent=absent)
            for path in ("etc/apt/apt.conf.d/60cistern-redis", "etc/needrestart/conf.d/cistern-redis.conf")
        ]

    def describe_required_packages(self, names):
        """Return the required packages, version and hold state, for packages.needs_package_changes()."""
        return {
            "packages": names,
            "apt": {"version": self["redis_version"], "hold": self.is_enabled("redis_package_hold")},
        }

    def plan_package_installation(self, names, facts):
        """Return the packages to install or hold and the APT files to write, for tasks/packages*.yml."""
        installed, hold = facts["packages"], self.is_enabled("redis_package_hold")
        missing = packages.list_packages_to_install(names, installed, self["redis_version"])
        wrongly_held = packages.find_apt_hold_mismatches(installed, hold)
        is_pinned = self["redis_version"] != "" or hold
        return {
            "missing": missing,
            "wrongly_held": wrongly_held,
            "is_pinned": is_pinned,
            "installed_version": installed.get(self.flavor.server, {}).get("version", "nothing"),
            "unknown_reason": facts["versions_unknown_reason"],
            "has_current_lists": facts["versions_unknown_reason"] == "" and not self.repository,
            "source": self.repository
            and {
                "suite": facts["release"],
                **self.repository,
                "name": "redis",
                "key_path": APT_KEY,
                "key_url": self.key_url,
            },
            "files": self.apt_files,
            "source_pattern": self.source_pattern,
            "tasks": "packages_source.yml" if facts["differing_files"] else "packages.yml",
            "disables_default_instance": self.flavor.server in {*missing} - {*installed}
            and not self.machine["unnamed"],
            "needs_more_tasks": bool(
                self["ansible_check_mode"] or is_pinned or wrongly_held or not self.machine["unnamed"]
            ),
        }


def describe_local_service_acl_user(name, rules):
    """Return the Redis ACL user for a service on this host, such as the exporter, as {name, rules, path}.

    `path` is the file that stores the user's generated password.
    """
    return {"name": name, "rules": rules, "path": f"/etc/cistern/{name}.password"}


class RedisInstance(RedisHost):
    @property
    def deployment_name(self):
        return self["redis_deployment"]

    @property
    def deployment(self):
        return self.deployments[self.deployment_name]

    @property
    def node(self):
        """This Redis instance's entry in the deployment's node list: {host, address, port, endpoint}."""
        return next(node for node in self.deployment["nodes"] if node["host"] == self.host)

    @property
    def mode(self):
        return modes.get_mode_by_name(self["redis_mode"])

    @property
    def name(self):
        return instance.format_service_name(self["redis_instance"])

    @property
    def unit(self):
        return self.flavor.format_unit_name(self["redis_instance"])

    @property
    def conf_path(self):
        return self.flavor.format_conf_path(self["redis_instance"])

    @property
    def has_tls(self):
        return self.deployment["tls"] != tls.OFF

    @property
    def port(self):
        """The Redis port that Ansible modules and services on this host connect to."""
        return int(self["redis_tls_port" if tls.has_tls_between_servers(self.deployment["tls"]) else "redis_port"])

    @property
    def is_backed_up(self):
        return bool(self["redis_backup"])

    @property
    def sentinel_passwords(self):
        return self.get_sentinel_passwords(self.deployment)

    @property
    def replication_password(self):
        password = self["redis_password"]
        return (
            password
            if self.is_enabled("redis_default_user")
            else users.derive_replication_or_sentinel_password(password, users.REPLICA)
        )

    # Settings

    @functools.cached_property
    def validated(self):
        """This host's Redis variables as an Instance object, as used by the inventory validation."""
        return instance.read_instance_from_inventory(self.inventory, self.host)

    @functools.cached_property
    def settings(self):
        """All directives for redis.conf: the defaults and inventory settings, plus those that the role computes."""
        return {**self._build_default_tls_settings(), **self.validated.get_merged_directives(), **self.managed_settings}

    @property
    def baseline(self):
        """The role's default redis.conf directives, excluding those that the inventory overrides."""
        configured = {name for layer in self.validated.get_directives_by_config_variable().values() for name in layer}
        return {name: value for name, value in self.validated.get_merged_directives().items() if name not in configured}

    @property
    def modules(self):
        """The Redis modules that this instance loads, as a modules.Wanted."""
        lines = directives.format_config_lines(
            {"loadmodule": self.settings.get("loadmodule")}, schema.load_directives()
        )
        return {"lines": "".join(f"{line}\n" for line in lines), "packaged": self.is_enabled("redis_packaged_modules")}

    @property
    def managed_settings(self):
        settings = {
            "bind": self["redis_bind"],
            "port": 0 if self.deployment["tls"] == tls.REQUIRED else self["redis_port"],
            "requirepass": self["redis_password"],
            "masterauth": self.replication_password,
            "dir": self["redis_data_dir"],
            "logfile": self["redis_log_file"],
            "pidfile": f"/run/{self.flavor.format_instance_name(self['redis_instance'])}/{self.flavor.server}.pid",
            "supervised": SUPERVISED,
            **self._build_tls_settings(),
        }
        if not self.is_enabled("redis_default_user"):
            settings["masteruser"] = users.REPLICA
        address, announced_port = self.node["address"], int(self["redis_announce_port"])
        if self.mode.replicated:
            settings |= {"replica-announce-ip": address, "replica-announce-port": announced_port or self.port}
        if self.mode.has_slots:
            settings["cluster-enabled"] = True
            # Without these, a node learns its own address from its peers.
            settings |= {"cluster-announce-ip": address} if is_ip_address(address) else {}
            settings |= {"cluster-announce-port": announced_port} if announced_port else {}
        return settings

    def _build_default_tls_settings(self):
        bus = {"cluster-port": int(self["redis_port"]) + instance.BUS_PORT_OFFSET} if self.mode.has_slots else {}
        return {"tls-protocols": TLS_PROTOCOLS, **bus} if self.has_tls else {}

    def _build_tls_settings(self):
        if not self.has_tls:
            return {}
        is_linked_by_tls = tls.has_tls_between_servers(self.deployment["tls"])
        optional = {
            "tls-auth-clients-user": self["redis_tls_clients"] == "certificate" and "CN",
            "tls-replication": is_linked_by_tls and self.mode.linked,
            "tls-cluster": is_linked_by_tls and self.mode.has_slots,
        }
        return {
            "tls-port": self["redis_tls_port"],
            **certificates.build_tls_file_directives(self.certificate),
            "tls-auth-clients": self.deployment["clients"],
            **{name: value for name, value in optional.items() if value},
        }

    @property
    def restart_seconds(self):
        """The seconds that systemd waits before it restarts a crashed Redis instance.

        With Sentinel or Redis Cluster, the delay is twice the failure detection timeout. This gives a replica time to
        take over before the crashed primary returns.
        """
        if self.mode.has_sentinels:
            milliseconds = schema.merge_sentinel_settings_with_defaults(self["redis_sentinel_config"])[
                "down-after-milliseconds"
            ]
        else:
            milliseconds = (self.settings.get("cluster-node-timeout") or 15000) if self.mode.has_slots else 500
        return (int(milliseconds or 0) + 499) // 500

    # TLS

    @property
    def authority(self):
        return self.describe_certificate_authority(self.deployment_name, self.host)

    @functools.cached_property
    def certificate(self):
        """This instance's certificate paths, names and CAs (the modules' `certificate` option), or {} without TLS."""
        if not self.has_tls:
            return {}
        return self.describe_certificate(
            self.authority,
            self.deployment_name,
            self.name,
            self["redis_bind"],
            self.observed.get("instance", {}).get("certificate", ""),
            self.deployment["clients"],
            self.variables.get(tls.ROTATE) == self.deployment_name,
        )

    @property
    def client_key(self):
        """The path of the key that local services use for mTLS, or ""."""
        return (self.certificate.get("client") or {}).get("key", "")

    @property
    def tls_files(self):
        if self.has_tls:
            return certificates.list_ca_bundle_and_tls_endpoint_files(self.deployment, self.authority)
        return [build_file_spec(f"{DIRECTORY}/{self.deployment_name}/{ENDPOINTS}", absent=True)]

    def plan_instance_certificates(self):
        if not self.has_tls:
            return {"is_needed": False}
        # The instances of a deployment on one machine share the client certificate.
        report, issues_client = self.observed.get("instance", {}), self.machine["is_first"]
        issuing = self.plan_certificate_issuance(
            report, [self.deployment], self.authority, self.certificate, issues_client
        )
        # The tasks read this again after another member has failed in one of them.
        return {**issuing, "is_needed": issuing["is_needed"] and not self.is_halted}

    # Users

    @property
    def backup_cluster_password(self):
        """The password with which backup jobs log in to other Redis Cluster nodes.

        It is derived from the password of the backup repository.
        """
        return compute_sha256(
            f"cistern-backup {self.deployment_name} {(self['redis_backup'] or {}).get('password', '')}"
        )

    @property
    def exports_cache_key_metrics(self):
        return self.is_monitored and self["cache_families"] is not None

    @property
    def users(self):
        """All ACL users of this Redis instance: those in redis_users, and those of services such as the exporter.

        If the `default` user is disabled, the users for administration, replication and Sentinel are added.
        """
        is_cluster, families = self.mode.has_slots, self["cache_families"]
        rules = {}
        if self.is_monitored:
            # The commands of redis_exporter except CONFIG, which would reveal passwords.
            rules["cistern-exporter"] = (
                "+ping +info +client|setname +slowlog|len +slowlog|get +latency|latest +latency|histogram"
            ) + (" +cluster|info" if is_cluster else "")
        if self.exports_cache_key_metrics:
            rules["cistern-report"] = "+ping +info +select +scan +pttl +type +memory|usage ~*" + (
                " +cluster|nodes +readonly +asking" if is_cluster else ""
            )
        if self.is_backed_up:
            # SYNC for the copy, and read commands to compare samples with it.
            rules["cistern-backup"] = (
                "+ping +info +select +sync +replconf +randomkey +pttl +memory|usage +type +get +lrange +smembers "
                "+zrange +hgetall +xrange ~*"
            ) + (f" +cluster|nodes +readonly #{compute_sha256(self.backup_cluster_password)}" if is_cluster else "")
        rules["cistern-warm"] = acl_rules.build_cache_warming_acl_rules(families, is_cluster)
        uses_cache = any(map(users.has_access_to_cache_keys, users.select_present_users(self["redis_users"])))
        has_default_user = self.is_enabled("redis_default_user")
        return [
            *(describe_local_service_acl_user(name, text) for name, text in rules.items() if text),
            *users.build_user_args(self["redis_users"], self.application_rules if uses_cache else ""),
            *([] if has_default_user else users.build_internal_users(self["redis_password"], self["redis_mode"])),
        ]

    @property
    def application_rules(self):
        return acl_rules.build_application_rules(self["cache_families"], self.mode.has_slots)

    # Files

    @property
    def kernel_settings(self):
        return {
            "vm.overcommit_memory": 1,
            # The kernel limits every listen queue to this value. Its default is 4096.
            "net.core.somaxconn": max(4096, self.machine["tcp_backlog"]),
            "transparent_hugepage": "madvise",
        }

    @property
    def has_custom_log(self):
        return self.is_custom_log(self["redis_log_file"], self.flavor.server)

    def _build_systemd_drop_in_spec(self, name, **options):
        path = f"/etc/systemd/system/{self.unit}.d/{name}"
        return build_file_spec(path, template=f"{DROP_IN_TEMPLATES}/{name}.j2", **options)

    @property
    def start_guard_file(self):
        return build_file_spec(
            f"/var/lib/cistern-start-guard/{self.unit}.json",
            template="var/lib/cistern-start-guard/redis-server.service.json.j2",
            vars={"conf": self.conf_path, "nodes": self.deployments.get(self.deployment_name, {}).get("nodes", [])},
            absent=not self.mode.linked,
        )

    def list_service_files(self, max_clients=None, restart_seconds=None):
        """Return the file specifications of this instance's systemd drop-ins, pre-start data check and logrotate rule.

        If a file with `unit=True` changes, Redis must restart. If a file with `manager=True` changes, only `systemctl
        daemon-reload` is needed.
        """
        return [
            self._build_systemd_drop_in_spec("cistern.conf", unit=True, vars={"max_clients": max_clients}),
            self._build_systemd_drop_in_spec("cistern-restart.conf", manager=True, vars={"seconds": restart_seconds}),
            self._build_systemd_drop_in_spec("cistern-sandbox.conf", manager=True),
            # In a container, systemd may be unable to lower the score, and the unit would not start.
            self._build_systemd_drop_in_spec("cistern-oom.conf", unit=True, unless_container=True),
            self.start_guard_file,
            self._build_systemd_drop_in_spec("cistern-start-guard.conf", manager=True, absent=not self.mode.linked),
            build_file_spec(
                f"/etc/logrotate.d/{self.name}-cistern",
                template="etc/logrotate.d/redis.j2",
                absent=not self.has_custom_log,
            ),
        ]

    @property
    def files(self):
        files = []
        if self.mode.linked:
            # The guard has its own copy of the shared modules, so another role cannot prevent Redis from starting.
            files += [build_file_spec("/var/lib/cistern-start-guard", "0750", self.flavor.name)]
            files += build_python_package_file_specs("/usr/local/lib/cistern_start_guard", "redis/start_guard")
        files += [self.config_directory, build_file_spec(self["redis_data_dir"], "0750", self.flavor.name)]
        files += self.list_service_files(int(self.settings.get("maxclients") or 10000), self.restart_seconds)
        files += self.tls_files
        if self.has_custom_log:
            files += [build_file_spec(os.path.dirname(self["redis_log_file"]), "2750", self.flavor.name, "adm")]
        if self.machine["is_owner"]:
            kernel = {"vars": {"kernel": self.kernel_settings}, "absent": not self.is_enabled("redis_tune_kernel")}
            files += [
                build_file_spec("/etc/sysctl.d/60-redis.conf", template="etc/sysctl.d/60-redis.conf.j2", **kernel),
                build_file_spec(
                    "/etc/tmpfiles.d/redis-hugepages.conf", template="etc/tmpfiles.d/redis.conf.j2", **kernel
                ),
                *self.upgrade_exclusion_files,
            ]
        return files

    # Module arguments

    @property
    def package_names(self):
        # redis-server requires redis-tools of the same version.
        optional = {self.flavor.sentinel: self.has_sentinel, "python3-cryptography": self.has_tls}
        return [self.flavor.server, f"{self.flavor.name}-tools", "python3-redis", *filter(optional.get, optional)]

    def plan_instance_packages(self):
        is_needed = self.machine["is_owner"] and self.observed["needs_changes"]["packages"] and not self.is_halted
        return {**self.plan_package_installation(self.package_names, self.observed["facts"]), "is_needed": is_needed}

    def describe_desired_instance_state(self):
        """Return this instance's desired state, as the `instance` option of the redis_config and observe actions.

        The result names the configuration templates. The action plugins render them later.
        """
        conf = {"template": "etc/redis/redis.conf.j2", "vars": {"settings": self.settings}}
        return {
            "host": self.host,
            "deployment_name": self.deployment_name,
            "confirm": self.confirmations,
            "unit": self.unit,
            "conf": build_file_spec(self.conf_path, "0640", self.flavor.name, **conf),
            "conf_template": self["redis_conf_template"],
            "baseline": self.baseline,
            "packaged_modules": self.modules["packaged"],
            "files": self.files,
            "kernel": self.kernel_settings if self.is_enabled("redis_tune_kernel") and self.machine["is_owner"] else {},
            "addresses": self["redis_bind"],
            "port": self.port,
            "password": self["redis_password"],
            "certificate": self.certificate,
            "users": self.users,
            "default_user": self.is_enabled("redis_default_user"),
            "remove_users": users.list_users_to_remove(self["redis_users"], self["redis_users_policy"]),
            "deployment": {**self.deployment, "me": self.node["endpoint"]} if self.mode.linked else {},
            "sentinel_passwords": self.sentinel_passwords,
        }

    def build_connection_args(self):
        """Return the port, passwords and topology that modules need to connect to this instance and its deployment."""
        return {
            "conf": self.conf_path,
            "port": self.port,
            "deployment": self.deployment,
            "is_linked": self.mode.linked,
            "is_cluster": self.mode.has_slots,
            "is_leader": self.is_leader,
            "sentinel_passwords": self.sentinel_passwords,
            "replication_password": self.replication_password,
        }

    # Rollout

    @property
    def is_leader(self):
        """Whether this host runs the once-per-deployment tasks. The deployment's first host still in the play does."""
        hosts = [node["host"] for node in self.deployment["nodes"] if node["host"] in self["ansible_play_hosts"]]
        return hosts[:1] == [self.host]

    @property
    def is_halted(self):
        """Whether a host of this deployment has failed in this run. The remaining hosts must then stay unchanged."""
        return self.deployment_name in self.select_deployments(self.failed_hosts)

    @property
    def has_failed_start(self):
        """Whether a member of the deployment has failed to start or restart in this run."""
        return self.deployment_name in self.select_deployments(
            host
            for host in self.failed_hosts
            for register in ("__redis_configured", "__redis_restarted")
            if self.get_registered_result(register, host).get("start_failed")
        )

    def plan_reconfiguration_and_restart(self):
        """Return the flags that decide whether this run reconfigures, restarts and verifies this instance.

        tasks/converge.yml and tasks/settle.yml read them.
        """
        is_active, moved = not self.is_halted, self.selected["moved_primaries"]
        # Another instance on the machine may have changed the packages since this one was observed.
        missing = packages.list_packages_to_install(
            self.package_names, self.observed["facts"]["packages"], self["redis_version"]
        )
        differs = self.observed["instance"]["differs"] or missing or self.deployment_name in moved
        configured, pending = (
            self.get_registered_result("__redis_configured"),
            self.list_hosts_pending_restart("__redis_configured"),
        )
        has_changes = self.deployment_name in {*self.changed_deployments, *self.selected["clusters"]}
        has_restarts = (self.has_rolling_restart_policy or self.has_failed_start) and bool(pending)
        return {
            "configures": is_active and bool(differs),
            "settles": (has_restarts or has_changes) if self.mode.linked else has_restarts and self.host in pending,
            "forms_cluster": is_active and self.mode.has_slots and self.is_leader,
            # The failed member may be the primary, and a timeout would prevent the revert in tasks/restart.yml.
            "waits_for_sync": is_active and self.mode.replicated and bool(configured.get("changed")),
            # An instance whose restart is postponed may still listen on its previous address.
            "verified_hosts": [
                host
                for host in self["ansible_play_hosts"]
                if host in self.selected["instances"] and (self.has_rolling_restart_policy or host not in pending)
            ],
        }

    def plan_rolling_restart(self):
        """Plan the rolling restart, which restarts one instance per deployment at a time, replicas first.

        The result has these keys:

        * batches: the batch numbers, starting at 0.
        * batch: the number of the batch in which this host restarts, or -1 if it does not restart.
        * reverts: whether this host must undo its pending changes, because an instance failed to start.
        * balances_cluster: whether this host spreads the Redis Cluster's primaries over the machines afterwards.
        """
        if self.variables.get("__redis_forces_restart"):
            nodes = self.deployments[self["cistern_target"]]["nodes"]
            hosts = pending = [node["host"] for node in nodes if node["host"] in self["ansible_play_hosts_all"]]
        else:
            pending = self.list_hosts_pending_restart("__redis_configured")
            hosts = pending if self.has_rolling_restart_policy else []
        queues = {
            name: sorted({*members["instances"]} & {*hosts}, key=lambda host: (self._is_primary(host), host))
            for name, members in self.check["members"].items()
        }
        queue = [] if self.is_halted else queues[self.deployment_name]
        return {
            "batches": list(range(max(map(len, queues.values())))),
            "batch": queue.index(self.host) if self.host in queue else -1,
            "reverts": self.host in pending and self.has_failed_start,
            "balances_cluster": bool(queue) and self.mode.has_slots and self.is_leader,
        }

    def _is_primary(self, host):
        """Whether a host's instance is a primary. An unknown role counts as primary, so that the host restarts last."""
        results = (
            self.get_registered_result("__redis_configured", host),
            self.get_registered_result("__redis_observed", host).get("instance"),
        )
        return next((result["role"] for result in results if "role" in (result or {})), "primary") == "primary"
