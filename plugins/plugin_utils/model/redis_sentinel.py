"""The desired state of the Sentinel of one machine, which may monitor several deployments."""

import functools
import os.path

from ansible.module_utils.parsing.convert_bool import boolean

from ..redis import certificates, packages, schema, tls, users
from .base import build_file_spec
from .redis_instance import (
    DROP_IN_TEMPLATES,
    SUPERVISED,
    TLS_PROTOCOLS,
    RedisHost,
    describe_local_service_acl_user,
    is_ip_address,
)

HOOK_DIRECTORY = "/usr/local/lib/cistern"
# {directive: (variable, installed script)}
HOOKS = {
    "notification-script": ("redis_sentinel_notification_script", f"{HOOK_DIRECTORY}/sentinel-notification"),
    "client-reconfig-script": ("redis_sentinel_reconfig_script", f"{HOOK_DIRECTORY}/sentinel-reconfig"),
}
EXPORTER_RULES = "+ping +info +client|setname +sentinel|masters +sentinel|sentinels +sentinel|slaves +sentinel|ckquorum"


class Sentinel(RedisHost):
    @property
    def monitored_deployment_names(self):
        return self.check["sentinels"][self.host]["deployments"]

    @functools.cached_property
    def monitored(self):
        return [self.deployments[name] for name in self.monitored_deployment_names]

    @property
    def report(self):
        """This host's most recently inspected state (the result of the observe module).

        The role inspects a Sentinel again after changing the Redis instances that it monitors.
        """
        result = self.get_registered_result("__redis_sentinel_observed")
        return result if "sentinel" in result else self.observed

    # TLS. A Sentinel uses it for all of its deployments or for none, and they share one CA.

    @property
    def uses_tls(self):
        return tls.has_tls_between_servers(self.monitored[0]["tls"])

    @property
    def tls_deployments(self):
        """The Redis deployments that this Sentinel monitors and that use TLS or are migrating to or from it."""
        return [deployment for deployment in self.monitored if deployment["tls"] != tls.OFF]

    @property
    def client_authentication(self):
        """The Sentinel's tls-auth-clients: the value that all monitored TLS deployments share, or else "optional"."""
        values = {deployment["clients"] for deployment in self.tls_deployments}
        return values.pop() if len(values) == 1 else "optional"

    @property
    def authority(self):
        first = self.tls_deployments[0]
        return self.describe_certificate_authority(first["name"], first["nodes"][0]["host"])

    @functools.cached_property
    def certificate(self):
        if not self.tls_deployments:
            return {}
        return self.describe_certificate(
            self.authority,
            self.tls_deployments[0]["name"],
            "sentinel",
            self["redis_sentinel_bind"],
            self.report.get("sentinel", {}).get("certificate", ""),
            self.client_authentication,
            self.variables.get(tls.ROTATE) in self.monitored_deployment_names,
        )

    def plan_sentinel_certificates(self):
        if not self.tls_deployments:
            return {"is_needed": False, "reason": "", "client_reason": ""}
        return self.plan_certificate_issuance(
            self.report["sentinel"], self.tls_deployments, self.authority, self.certificate
        )

    # sentinel.conf

    @property
    def settings(self):
        settings = {
            "bind": self["redis_sentinel_bind"],
            "port": 0 if self.uses_tls else self["redis_sentinel_port"],
            # Protected mode rejects all remote connections while `default` has no password.
            "protected-mode": not self.is_enabled("redis_sentinel_anonymous_discovery"),
            "dir": self.flavor.data_directory,
            "logfile": self["redis_sentinel_log_file"],
            "pidfile": f"/run/sentinel/{self.flavor.sentinel}.pid",
            "supervised": SUPERVISED,
        }
        if not self.uses_tls:
            return settings
        ciphers, *others = (deployment["tls_settings"] for deployment in self.tls_deployments)
        return {
            **settings,
            "tls-port": self["redis_sentinel_tls_port"],
            "tls-replication": True,
            "tls-auth-clients": self.client_authentication,
            **certificates.build_tls_file_directives(self.certificate),
            "tls-protocols": TLS_PROTOCOLS,
            **(ciphers if all(other == ciphers for other in others) else {}),
        }

    @property
    def global_options(self):
        """The global `sentinel` directives of sentinel.conf, such as announce-ip and resolve-hostnames."""
        announced = next(each for each in self.monitored[0]["sentinels"] if each["host"] == self.host)
        peers = [each["address"] for one in self.monitored for each in [*one["nodes"], *one["sentinels"]]]
        uses_names = "no" if all(map(is_ip_address, [self["redis_address"], *peers])) else "yes"
        return {
            "announce-ip": announced["address"],
            "announce-port": announced["port"],
            "resolve-hostnames": uses_names,
            "announce-hostnames": uses_names,
        }

    def _build_monitor_config(self, deployment):
        """Return the Sentinel monitor configuration for one deployment: name, quorum, members, passwords and settings.

        A Sentinel-only host lacks the variables of the deployment, so they come from its first instance.
        """
        variables = self.inventory[deployment["nodes"][0]["host"]]
        settings = schema.merge_sentinel_settings_with_defaults(variables["redis_sentinel_config"])
        password, has_default_user = variables["redis_password"], boolean(variables["redis_default_user"], strict=False)
        if not has_default_user:
            settings["auth-user"] = users.SENTINEL
        return {
            "name": deployment["monitor"],
            "deployment": deployment["name"],
            **{key: deployment[key] for key in ("mode", "quorum", "initial", "nodes", "sentinels")},
            "auth_pass": password
            if has_default_user
            else users.derive_replication_or_sentinel_password(password, users.SENTINEL),
            "password": password,
            "settings": {name: str(value) for name, value in settings.items() if value is not None},
        }

    def _list_monitors_to_remove(self):
        """Return the Sentinel monitors that must not exist on this host, as [{name: master name, endpoint}].

        They belong to deployments that were removed or are assigned to other Sentinels.
        """
        nodes = [{**node, "monitor": each["monitor"]} for each in self.deployments.values() for node in each["nodes"]]
        wanted = {deployment["monitor"] for deployment in self.monitored}
        return [
            {"name": node["monitor"], "endpoint": node[key]}
            for node in [*nodes, *self.check["leaving"]["instances"].values()]
            for key in ("endpoint", "other")
            if key in node and node["monitor"] not in wanted
        ]

    # Files

    @property
    def has_custom_log(self):
        return self.is_custom_log(self["redis_sentinel_log_file"], self.flavor.sentinel)

    @property
    def service_files(self):
        """The specifications of the files to install and remove with the Sentinel, such as its systemd drop-ins."""
        drop_ins = f"/etc/systemd/system/{self.flavor.sentinel_unit}.d"
        additions = "etc/systemd/system/redis-sentinel.service.d/cistern.conf.j2"
        sandbox = f"{DROP_IN_TEMPLATES}/cistern-sandbox.conf.j2"
        logrotate = {"template": "etc/logrotate.d/redis-sentinel.j2", "absent": not self.has_custom_log}
        return [
            build_file_spec(f"{drop_ins}/cistern.conf", template=additions, unit=True),
            build_file_spec(f"{drop_ins}/cistern-sandbox.conf", template=sandbox, manager=True),
            build_file_spec("/etc/logrotate.d/redis-sentinel-cistern", **logrotate),
            *([] if self.has_instance else self.upgrade_exclusion_files),
        ]

    @property
    def files(self):
        files = self.service_files
        if any(self[variable] for variable, _path in HOOKS.values()):
            files += [build_file_spec(HOOK_DIRECTORY, "0755")]
        if self.has_custom_log:
            files += [
                build_file_spec(os.path.dirname(self["redis_sentinel_log_file"]), "2750", self.flavor.name, "adm")
            ]
        files += [
            build_file_spec(path, "0755", source=self[name], absent=not self[name]) for name, path in HOOKS.values()
        ]
        for deployment in self.tls_deployments:
            files += certificates.list_ca_bundle_and_tls_endpoint_files(deployment, self.authority, self.uses_tls)
        return files + ([] if self.has_instance else [self.config_directory])

    # Module arguments

    @property
    def package_names(self):
        optional = ["python3-cryptography"] if self.tls_deployments else []
        # From 8.0, the Sentinel of packages.redis.io is a link to redis-server, but lacks the dependency
        # (https://github.com/redis/redis/issues/14023).
        optional += [self.flavor.server] if self.repository else []
        return [self.flavor.sentinel, f"{self.flavor.name}-tools", "python3-redis", *optional]

    def plan_sentinel_packages(self):
        plan = self.plan_package_installation(self.package_names, self.report["facts"])
        installed, server = self.report["facts"]["packages"].get(self.flavor.sentinel), self.flavor.server
        if installed and not self["redis_version"]:
            # The newest server package would upgrade the Sentinel, because both require redis-tools of their version.
            plan["missing"] = [f"{name}={installed['version']}" if name == server else name for name in plan["missing"]]
        return plan

    def describe_desired_sentinel_state(self):
        """Return this Sentinel's desired state, as the `sentinel` option of the redis_sentinel and observe actions.

        The result names the configuration templates. The action plugins render them later.
        """
        values = {"settings": self.settings, "options": self.global_options}
        admin_password, password = self.get_sentinel_passwords(self.monitored[0])
        has_exporter = self.is_monitored and self.is_enabled("monitoring_scrape_sentinels")
        return {
            "unit": self.flavor.sentinel_unit,
            "conf": build_file_spec(
                self.flavor.sentinel_conf, "0640", self.flavor.name, template="etc/redis/sentinel.conf.j2", vars=values
            ),
            "files": self.files,
            "password": password,
            "admin_password": admin_password,
            "users": [describe_local_service_acl_user("cistern-exporter", EXPORTER_RULES)] if has_exporter else [],
            "certificate": self.certificate,
            "hooks": {directive: path if self[variable] else "" for directive, (variable, path) in HOOKS.items()},
            "deployments": [self._build_monitor_config(deployment) for deployment in self.monitored],
            "me": "{address} {port}".format(**self.check["sentinels"][self.host]),
            "retired": self._list_monitors_to_remove(),
        }

    def plan_reconfiguration_and_restart(self):
        """Return the flags and host order for reconfiguring, restarting and verifying the Sentinels.

        tasks/sentinel*.yml read them.
        """
        missing = packages.list_packages_to_install(
            self.package_names, self.report["facts"]["packages"], self["redis_version"]
        )
        results = self.collect_registered_results("__redis_sentinel_changed")
        pending = [] if self.has_rolling_restart_policy else self.list_hosts_pending_restart("__redis_sentinel_changed")
        return {
            "is_halted": {*self.monitored_deployment_names} <= self.select_deployments(self.failed_hosts),
            "differs": self.report["sentinel"]["differs"] or bool(missing),
            "has_changed_instances": not self.changed_deployments.isdisjoint(self.monitored_deployment_names),
            "is_first": any(deployment["sentinels"][0]["host"] == self.host for deployment in self.monitored),
            # [phase, host] for the phases that one Sentinel runs at a time
            "serial_phases": [
                [phase, host]
                for phase in ("move", "restart", "reset")
                for host in self["ansible_play_hosts"]
                if host in self.selected["sentinels"] and phase in results.get(host, {}).get("phases", [])
            ],
            # A Sentinel whose restart is postponed may still listen on its previous address.
            "verified_hosts": [
                host for host in self.selected["reached"] if host in self["ansible_play_hosts"] and host not in pending
            ],
        }
