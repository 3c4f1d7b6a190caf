"""Validate the PgBouncer variables of a Citus node. Pure."""

from ...module_utils.citus.roles import derive_role_names
from ..common.validation import format_variable_with_location, parse_integer_or_default


def validate_variables(node, options):
    """Yield an error for each Citus variable that is incompatible with running PgBouncer on the node."""
    port = node.get_pgbouncer_port(options)
    if port is None:
        return
    for name in ("citus_port", *(["citus_patroni_port"] if node.has_ha() else [])):
        if port == parse_integer_or_default(node.get(name, options), None):
            label = format_variable_with_location(node, "citus_pgbouncer_port")
            yield f"[CITUS_PORT_DUPLICATE] {label}: {port} is also the value of {name}; choose another port"
    if not node.values.get("citus_client_networks"):
        yield (
            f"[VAR_EMPTY] {format_variable_with_location(node, 'citus_client_networks')}: is empty, so PgBouncer "
            "would reject all clients; add the application's network"
        )
    if node.get("citus_database", options) == "pgbouncer":
        yield (
            f"[CITUS_NAME_RESERVED] {format_variable_with_location(node, 'citus_database')}: pgbouncer is the name of "
            "PgBouncer's admin console; choose another name"
        )
    roles, rules = {"all", *derive_role_names(str(node.get("citus_user", options)))}, node.values.get("citus_hba")
    for rule in rules if isinstance(rules, list) else ():
        if (
            isinstance(rule, dict)
            and roles & {*str(rule.get("user")).split(",")}
            and _requires_other_than_plain_password_auth(rule)
        ):
            yield (
                f"[CITUS_PGBOUNCER_HBA_CONFLICT] {format_variable_with_location(node, 'citus_hba')}: the rule for "
                f"{rule['user']} would not apply to PgBouncer's clients; remove the rule and restrict clients with "
                "citus_client_networks instead, or disable citus_pgbouncer"
            )


def _requires_other_than_plain_password_auth(rule):
    return rule.get("method", "scram-sha-256") != "scram-sha-256" or bool(rule.get("options"))
