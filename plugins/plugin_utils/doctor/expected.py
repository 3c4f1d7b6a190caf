"""Derive the options of doctor_probe from the inventory: units, paths, addresses and passwords."""

from ansible.errors import AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils.citus.patroni.observe import format_unit_name
from ...module_utils.host.endpoint import convert_to_connect_address
from ...module_utils.redis import acl, flavors
from ...module_utils.redis.tls import CA_FILE, DIRECTORY
from ..app_env import dotenv, env_file
from ..app_env.inputs import InvalidVariables
from ..citus.groups import merge_patroni_config
from ..redis import certificates, directives, instance, schema, tls

CITUS_TLS_DIRECTORY = "/etc/ssl/cistern-citus"
SECRET_KEYS = ("PASSWORD", "DATABASE_URL")


def build_probe_options(variables, topology):
    """Return the arguments of the doctor_probe module: the services expected on a host, and how to reach them.

    `variables` is a HostVariables, and `topology` is {deployments, sentinels, cluster}.
    """
    host, groups, parts, directories = variables.name, variables["groups"], {}, []
    if host in groups["redis"]:
        parts["redis"] = describe_expected_redis_instance(variables, _uses_tls(host, "nodes", topology))
        directories += [parts["redis"]["directory"], _get_flavor(variables).log_directory]
    if host in topology["sentinels"]:
        parts["sentinel"] = describe_expected_sentinel(variables, _uses_tls(host, "sentinels", topology))
    if host in groups["app"]:
        parts["app"] = describe_expected_env_file(host, variables.inventory, topology)
    if host in groups["citus"]:
        parts["citus"] = describe_expected_citus_node(variables)
        directories.append(parts["citus"]["data_dir"])
    return {**parts, "directories": list(dict.fromkeys(directories or ["/"]))}


def _get_flavor(variables):
    return flavors.get_flavor_by_name(variables["redis_flavor"])


def _uses_tls(host, part, topology):
    """Whether a server connects to its peers with TLS. `part` is "nodes" for Redis or "sentinels" for Sentinel."""
    deployments = [
        each for each in topology["deployments"].values() if host in [member["host"] for member in each[part]]
    ]
    return any(tls.has_tls_between_servers(each["tls"]) for each in deployments)


def describe_expected_redis_instance(variables, uses_tls):
    name = instance.format_service_name(variables["redis_instance"])
    directory = f"{DIRECTORY}/{variables['redis_deployment']}"
    has_tls = variables["redis_tls"] not in (False, tls.OFF)
    return {
        "unit": _get_flavor(variables).format_unit_name(variables["redis_instance"]),
        "conf": _get_flavor(variables).format_conf_path(variables["redis_instance"]),
        "log": variables["redis_log_file"],
        "directory": variables["redis_data_dir"],
        "addresses": list_connect_addresses(variables["redis_bind"]),
        "port": int(variables["redis_tls_port" if uses_tls else "redis_port"]),
        "certificates": [f"{directory}/{name}.crt", f"{directory}/{CA_FILE}"] if has_tls else [],
        "password": variables["redis_password"],
        "module_lines": _format_module_lines(variables),
    }


def _format_module_lines(variables):
    """Return the loadmodule lines that the inventory declares for a host."""
    settings = instance.read_instance_from_inventory(variables.inventory, variables.name).get_merged_directives()
    config = {"loadmodule": settings.get("loadmodule")}
    return "".join(f"{line}\n" for line in directives.format_config_lines(config, schema.load_directives()))


def describe_expected_sentinel(variables, uses_tls):
    is_anonymous = boolean(variables["redis_sentinel_anonymous_discovery"], strict=False)
    return {
        "unit": _get_flavor(variables).sentinel_unit,
        "conf": _get_flavor(variables).sentinel_conf,
        "log": variables["redis_sentinel_log_file"],
        "addresses": list_connect_addresses(variables["redis_sentinel_bind"]),
        "port": int(variables["redis_sentinel_tls_port" if uses_tls else "redis_sentinel_port"]),
        "password": "" if is_anonymous else variables["redis_sentinel_password"],
    }


def build_redis_cli_options(deployment, part, default_user):
    """Return the TLS and user options of redis-cli for a deployment's instances or Sentinels."""
    authorities = f"{DIRECTORY}/{deployment['name']}/{CA_FILE}"
    tls_options = ["--tls", "--cacert", authorities] if tls.has_tls_between_servers(deployment["tls"]) else []
    if tls_options and deployment["clients"] != "no":
        client = certificates.get_client_certificate_paths(deployment["name"])
        tls_options += ["--cert", client["certificate"], "--key", client["key"]]
    return tls_options + (["--user", acl.ADMIN] if part == "redis" and not default_user else [])


def list_connect_addresses(bind):
    """Return the distinct addresses to connect to for a bind setting. Wildcards become loopback addresses."""
    return list(dict.fromkeys(map(convert_to_connect_address, bind if isinstance(bind, list) else [bind])))


def describe_expected_env_file(host, inventory, topology):
    """Return the expected path and contents of a host's .env file, as {path, values, secrets}.

    If the host's variables are invalid, only the path is set.
    """
    try:
        file = env_file.build_env_file(host, inventory, topology["deployments"], {}, topology["cluster"])
        values = {name: dotenv.format_value(value) for name, value in file["values"].items()}
        path = file["path"]
    except (InvalidVariables, AnsibleError):
        values, path = {}, inventory[host]["app_env_path"]
    computed = {name for name in values if name in env_file.COMPUTED}
    return {
        "path": path,
        "values": {name: values[name] for name in computed if not name.endswith(SECRET_KEYS)},
        "secrets": {name: values[name] for name in computed if name.endswith(SECRET_KEYS)},
    }


def describe_expected_citus_node(variables):
    """Return the unit, paths and addresses of a Citus node, as the `citus` option of the doctor_probe module."""
    version, cluster = variables["postgresql_version"], variables["citus_cluster"]
    return {
        "unit": f"postgresql@{version}-{cluster}.service",
        "log": f"/var/log/postgresql/postgresql-{version}-{cluster}.log",
        "addresses": list_connect_addresses(variables["citus_bind"]),
        "port": int(variables["citus_port"]),
        "database": variables["citus_database"],
        "data_dir": variables["citus_data_dir"],
        "certificates": [f"{CITUS_TLS_DIRECTORY}/node.crt", f"{CITUS_TLS_DIRECTORY}/ca.crt"],
        "packages": _list_held_apt_packages(variables),
        **(_describe_expected_patroni(variables) if boolean(variables["citus_ha"], strict=False) else {}),
    }


def _describe_expected_patroni(variables):
    version, cluster = variables["postgresql_version"], variables["citus_cluster"]
    files = {"ca": "ca.crt", "certificate": "node.crt", "key": "node.key"}
    return {
        "unit": format_unit_name(version, cluster),
        # PostgreSQL logs to the journal of the unit.
        "log": "",
        "patroni": {
            "address": variables["citus_address"],
            "port": int(variables["citus_patroni_port"]),
            "config": f"/etc/patroni/{version}-{cluster}.yml",
            "is_synchronous": merge_patroni_config(variables["citus_patroni_config"])["synchronous_mode"],
            "tls": {key: f"{CITUS_TLS_DIRECTORY}/{name}" for key, name in files.items()},
        },
    }


def _list_held_apt_packages(variables):
    version, series = str(variables["postgresql_version"]), ".".join(str(variables["citus_version"]).split(".")[:2])
    extension = variables["citus_package"].replace("{postgresql}", version).replace("{citus}", series)
    return [f"postgresql-{version}", extension]
