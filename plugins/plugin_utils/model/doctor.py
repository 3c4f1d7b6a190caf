"""The expected state of each host of the play, for the doctor's diagnostic checks."""

import functools

from ansible.errors import AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean

from ..doctor import expected
from .app_env import Client


class Doctor(Client):
    @functools.cached_property
    def topology(self):
        """The Redis deployments, the Sentinels and the Citus cluster, from redis_check and citus_check."""
        sentinels = self.get_validation_result("redis", "__redis_check").get("sentinels", {})
        return {"deployments": self.deployments, "sentinels": sentinels, "cluster": self.cluster}

    def describe_expected_host_services(self, host):
        """Return a host's expected services and their settings, without passwords, for the diagnostic checks."""
        machine = {"machine": " ".join(map(str, self.inventory.get_ssh_address_and_port(host)))}
        try:
            parts = expected.build_probe_options(self.inventory[host], self.topology)
        except AnsibleError:
            # doctor_probe has reported the error.
            return machine
        for part, members in (("redis", "nodes"), ("sentinel", "sentinels")):
            for name, deployment in self.deployments.items() if part in parts else ():
                if any(member["host"] == host for member in deployment[members]):
                    default_user = boolean(self.inventory[host]["redis_default_user"], strict=False)
                    parts[part]["options"] = expected.build_redis_cli_options(deployment, part, default_user)
                    parts[part]["flavor"] = self.inventory[host]["redis_flavor"]
                    parts[part]["pin"] = str(self.inventory[host]["redis_version"])
                    if part == "redis":
                        parts[part].update(deployment=name, mode=deployment["mode"])
        if "citus" in parts:
            parts["citus"]["pin"] = str(self.inventory[host]["citus_version"])
        for options in parts.values():
            if isinstance(options, dict):
                options.pop("password", None)
                options.pop("secrets", None)
        return {**parts, **machine}


SPECS = {"services": lambda variables: Client(variables).detect_redis_and_citus_in_inventory()}
