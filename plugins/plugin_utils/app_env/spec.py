"""The variables of an application host, and the services that its .env file refers to."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field

from ansible.errors import AnsibleError

from ...module_utils.cache.policy import Policy
from ...module_utils.host.findings import Finding
from ...module_utils.host.formatting import format_spelling_hint
from ...module_utils.redis import acl
from ..ansible_compat import Unchecked, Variables, format_source_location
from ..citus.result import CitusCheck
from ..common import role_files
from ..common.hostvars import DEFAULTS, HostVariables, describe_template_error
from ..common.paths import normalize_path
from ..redis.deployments import Deployments
from . import dotenv

OPTIONS = role_files.load_role_argument_spec("app_env")
MIGRATION_ROOT = "/etc/cistern-migrate"
# {variable: (pattern, description)}
FORMATS = {
    "app_env_path": (r"(/[^/\0\n]+)+", f"the absolute path of a file, such as {DEFAULTS['app_env_path']}"),
    "app_env_owner": (r"([A-Za-z_][\w.-]*)?", "the name of a user on the host"),
    "app_env_group": (r"([A-Za-z_][\w.-]*)?", "the name of a group on the host"),
    "app_env_migration_owner": (r"([A-Za-z_][\w.-]*)?", "the name of a user on the host"),
}


class InvalidVariables(ValueError):
    """Raised for invalid inventory variables. Each argument is a Finding."""


@dataclass(frozen=True)
class Settings:
    """The app_env_* variables that determine the file. The others, which are not strings, have their own functions."""

    deployment: str
    primary: str
    # "" for the administrator.
    redis_user: str
    path: str
    owner: str
    group: str
    database_sslmode: str
    database_user: str
    migration_owner: str

    @property
    def directory(self) -> str:
        return self.path.rpartition("/")[0]

    @property
    def migration_path(self) -> str:
        """The file with the owner's URLs. The application may control its own directory, but not this one."""
        return MIGRATION_ROOT + normalize_path(self.path)

    @property
    def migration_directory(self) -> str:
        return self.migration_path.rpartition("/")[0]


@dataclass(frozen=True)
class Services:
    """The results of redis_check, citus_check and cache_check. An inventory may lack Redis or Citus."""

    deployments: Deployments = field(default_factory=dict)
    citus: CitusCheck | None = None
    policies: Mapping[str, Policy] = field(default_factory=dict)
    # The owner's role that is in use, if that is not the first.
    database_role: str = ""


def _read_variable(variables: HostVariables, name: str) -> Unchecked:
    """Return a variable, or its default if it is null. Raises InvalidVariables."""
    try:
        value = variables.get(name)
    except AnsibleError as error:
        raise InvalidVariables(describe_template_error(error).about(f"{name} of {variables.name}")) from error
    return DEFAULTS[name] if value is None else value


def read_settings(variables: HostVariables) -> Settings:
    """Raises InvalidVariables if any app_env_* variable cannot be evaluated."""
    values = {name: _read_variable(variables, name) for name in OPTIONS if name != "app_env"}
    own = (values[f"app_env_{each.name}"] for each in dataclasses.fields(Settings))
    # str() would discard the file and line of a string.
    settings = Settings(*(value if isinstance(value, str) else str(value or "") for value in own))
    return dataclasses.replace(settings, redis_user="") if settings.redis_user == acl.DEFAULT else settings


def validate_settings(variables: HostVariables) -> Iterator[Finding]:
    """Yield an error for each unknown variable, and for an invalid path, owner or group."""
    for given in variables.select_user_defined_variables(("app_env",)):
        if given not in OPTIONS:
            problem = f"there is no such variable{format_spelling_hint(given, OPTIONS)}"
            yield Finding("VAR_UNKNOWN", problem, subject=locate(given, given))
    for name, (pattern, rule) in FORMATS.items():
        value = _read_variable(variables, name)
        if not isinstance(value, str) or not re.fullmatch(pattern, value):
            yield Finding("VAR_INVALID_FORMAT", f"must be {rule}", subject=locate(name, value))


def read_entries(variables: HostVariables) -> tuple[Variables, dict[str, Finding]]:
    """Evaluate the templates in a host's app_env dictionary, and return (values, {key: template error}).

    A key whose template fails has the value None. Raises InvalidVariables if app_env is not a dictionary.
    """
    raw = variables.select_user_defined_variables(("app_env",)).get("app_env")
    if not isinstance(raw, dict):
        if isinstance(value := _read_variable(variables, "app_env"), dict):
            return value, {}
        problem = "must be a mapping of keys and values"
        raise InvalidVariables(Finding("VAR_WRONG_TYPE", problem, subject=locate("app_env", value)))
    values: dict[str, object] = {}
    errors = {}
    for key, value in sorted(raw.items(), key=lambda item: str(item[0])):
        try:
            values |= variables.evaluate({key: value})
        except AnsibleError as error:
            values[key], errors[key] = None, describe_template_error(error)
    return values, errors


def read_database_urls(variables: HostVariables, formats: Collection[str]) -> dict[str, str]:
    """Return app_env_database_urls as {key in the file: one of `formats`}. Raises InvalidVariables."""
    name = "app_env_database_urls"
    urls, errors = _read_variable(variables, name), []
    if not isinstance(urls, dict):
        problem = "must be a mapping of keys and URL formats, such as {DATABASE_URL: libpq}"
        raise InvalidVariables(Finding("VAR_WRONG_TYPE", problem, subject=locate(name, urls)))
    for key, value in urls.items():
        subject = locate(f"{key} in {name}", value, key)
        if error := dotenv.validate_variable_name(key):
            errors.append(error.about(subject))
        elif key.startswith(("REDIS_", "CACHE_")):
            errors.append(Finding("APP_ENV_NAME_RESERVED", "must not start with REDIS_ or CACHE_", subject=subject))
        elif not isinstance(value, str) or value not in formats:
            errors.append(Finding("VAR_INVALID_CHOICE", f"must be {' or '.join(formats)}", subject=subject))
    if errors:
        raise InvalidVariables(*errors)
    return urls


def read_redis_database(variables: HostVariables) -> int | None:
    """Return app_env_redis_database, or None if it is not set. Raises InvalidVariables."""
    name = "app_env_redis_database"
    value = _read_variable(variables, name)
    if value == "":
        return None
    if not re.fullmatch(r"[0-9]+", str(value)):
        problem = "must be a database number (0 or more)"
        raise InvalidVariables(Finding("VAR_WRONG_TYPE", problem, subject=locate(name, value)))
    return int(value)


def require_writable(secret: str, label: str) -> str:
    """Return a secret. Raises InvalidVariables if an .env file cannot contain it."""
    if error := dotenv.validate_value(secret):
        raise InvalidVariables(error.about(label))
    return secret


def locate(name: str, *values: object) -> str:
    """Return the name of a variable, with the file and line of its value if they are known."""
    location = format_source_location(*values)
    return f"{name} ({location})" if ":" in location else name
