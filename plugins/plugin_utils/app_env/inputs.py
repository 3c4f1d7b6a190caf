"""Read the variables for an .env file from a hostvars.Inventory. Invalid values raise InvalidVariables."""

from ansible.errors import AnsibleError

from ...module_utils.host.codes import add_context_to_message
from ...module_utils.host.endpoint import Endpoint
from ...module_utils.host.formatting import format_spelling_hint
from ..ansible_compat import format_source_location
from ..common import role_files
from ..common.hostvars import describe_template_error
from . import dotenv


class InvalidVariables(ValueError):
    """Raised for invalid inventory variables. `args` contains one or more error messages for the operator."""


def read_host_variable(inventory, host, name, default=None):
    """Return a variable of a host, or `default` if it is null or undefined."""
    try:
        value = inventory[host].get(name)
    except AnsibleError as error:
        raise InvalidVariables(add_context_to_message(f"{name} of {host}", describe_template_error(error))) from error
    return default if value is None else value


def read_role_variables(inventory, host):
    """Return a host's app_env_* variables. The app_env dictionary itself is read by read_app_env_settings()."""
    options = role_files.load_role_argument_spec("app_env")
    return {
        name: read_host_variable(inventory, host, name, options[name]["default"])
        for name in options
        if name != "app_env"
    }


def read_app_env_settings(inventory, host) -> tuple[dict, dict]:
    """Evaluate the templates in a host's app_env dictionary, and return (values, {key: template error}).

    A key whose template fails has the value None.
    """
    raw = inventory[host].select_user_defined_variables("app_env").get("app_env")
    if not isinstance(raw, dict):
        return read_host_variable(inventory, host, "app_env", {}), {}
    values: dict = {}
    errors = {}
    for key, value in raw.items():
        try:
            values |= inventory[host].evaluate({key: value})
        except AnsibleError as error:
            values[key], errors[key] = None, describe_template_error(error)
    return values, errors


def find_unknown_variables(variables, role):
    """Yield an error for each variable that has the role's name as its prefix but is not an option of the role."""
    known = role_files.load_role_argument_spec(role)
    for name in variables.select_user_defined_variables(role):
        if name not in known:
            yield (
                f"[VAR_UNKNOWN] {format_variable_with_location(name, name)}: there is no such "
                f"variable{format_spelling_hint(name, known)}"
            )


def read_password(inventory, server, name, default=None):
    value = read_host_variable(inventory, server["host"], name, default)
    problem = dotenv.validate_value(value)
    if problem:
        raise InvalidVariables(
            add_context_to_message(f"{format_variable_with_location(name, value)} of {server['host']}", problem)
        )
    return value


def format_endpoint(server):
    return str(Endpoint(server["address"], server["port"]))


def format_variable_with_location(name, *values):
    """Return the name of a variable, with its file and line if they are known."""
    location = format_source_location(*values)
    return f"{name} ({location})" if ":" in location else name
