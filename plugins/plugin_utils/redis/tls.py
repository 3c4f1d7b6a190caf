"""Enable or disable TLS without downtime, by moving a deployment one level per run.

off        plaintext only
both       TLS and plaintext; replication, Sentinels and the cluster bus still use plaintext
linked     replication, Sentinels and the cluster bus use TLS; the plain port stays open for clients
required   TLS only

Adjacent levels are compatible, so the servers of a deployment can change in any order.
"""

from ...module_utils.host.codes import insert_after_error_code
from ...module_utils.redis import modes
from ...module_utils.redis.tls import LEVELS, LINKED
from ..common.certificates import read_trusted_cas
from ..common.validation import format_variable_with_location, parse_integer_or_default
from . import ciphers
from .instance import TLS_PORT_OFFSET
from .variables import HIGHEST_PORT

OFF, BOTH, REQUIRED = LEVELS[0], LEVELS[1], LEVELS[-1]
# Cistern manages these directives unless redis_tls is off.
MANAGED_DIRECTIVES = (
    *("tls-port", "tls-cert-file", "tls-key-file", "tls-ca-cert-file", "tls-ca-cert-dir", "tls-auth-clients"),
    *("tls-replication", "tls-cluster", "tls-client-cert-file", "tls-client-key-file", "tls-auth-clients-user"),
)
ROTATE = "redis_rotate_certificates"
# The state after a run, by level.
LEVEL_MESSAGES = {
    OFF: "[TLS_ROLLOUT_OFF] its servers accept only plaintext",
    BOTH: "[TLS_ROLLOUT_BOTH] its instances accept both TLS and plaintext",
    LINKED: "[TLS_ROLLOUT_LINKED] its servers use TLS with each other but still accept plaintext clients",
    REQUIRED: "[TLS_ROLLOUT_REQUIRED] its servers accept only TLS",
}
MAX_LISTED_CLIENTS = 5
# The first series with cluster-port, which keeps the cluster bus port fixed when TLS is enabled.
CLUSTER_TLS_MIN_VERSION = (7, 0)
# The first series with tls-auth-clients-user, which authenticates a user by certificate.
CERTIFICATE_LOGIN_MIN_VERSION = (8, 6)


def plan_tls_migration_steps(members_of, sentinel_hosts):
    """Return {deployment: the stage of the migration to or from TLS that this run applies}.

    The stages are "off", "both" (TLS port added), "linked" (servers use TLS between them) and "required" (TLS only). A
    Sentinel uses TLS for all of its deployments or for none, so deployments that share a Sentinel switch together.

    `members_of` is {deployment: its instances}. `sentinel_hosts` is {deployment: the hosts whose Sentinels monitor it}.
    """
    found = {}
    for names in _group_deployments_by_shared_sentinel(
        members_of, _get_sentinel_host_names_by_deployment(sentinel_hosts)
    ):
        members = [each for name in names for each in members_of[name]]
        targets = {each.get_tls_setting() for each in members}
        are_independent = REQUIRED not in targets and not any(
            has_tls_between_servers(each.observed_tls) for each in members
        )
        for group in [[name] for name in names] if are_independent else [names]:
            found.update(
                dict.fromkeys(group, _plan_tls_step_for_shared_sentinel_group(group, members_of, sentinel_hosts))
            )
    return found


def _plan_tls_step_for_shared_sentinel_group(names, members_of, sentinel_hosts):
    """Return the stage of the TLS migration to apply in this run to deployments that share a Sentinel.

    These deployments advance together, and only once all of them have completed the previous stage.
    """
    members = [each for name in names for each in members_of[name]]
    target = max((each.get_tls_setting() for each in members), key=_get_tls_migration_step_index)
    # A standalone server has no peers, so it skips the level "linked".
    found = [
        LINKED
        if (each.observed_tls, target, each.is_in_replicated_or_cluster_mode()) == (BOTH, REQUIRED, False)
        else each.observed_tls
        for each in members
    ]
    present = {*filter(None, found)}
    if len(present) == 1 and not _is_tls_migration_step_complete(
        names, members, sentinel_hosts, has_tls_between_servers(*present)
    ):
        return present.pop()
    reached = get_next_tls_migration_step(target, found)
    # Keep the plain port open while clients are connected to it.
    return LINKED if reached == REQUIRED and any(each.plain for each in members) else reached


def _is_tls_migration_step_complete(names, members, sentinel_hosts, by_tls):
    """Whether the previous stage of a TLS migration has taken effect on all replicas and Sentinels.

    All replicas must be connected to their primary. All Sentinels must monitor the deployments in `names`, over TLS if
    `by_tls` is true and in plaintext otherwise.
    """
    known = [(name, each.sentinel) for name in names for each in sentinel_hosts.get(name, ()) if each.sentinel]
    is_monitored = all(sentinel["tls"] == by_tls and name in sentinel["watches"] for name, sentinel in known)
    return is_monitored and all(each.follows for each in members)


def _get_tls_migration_step_index(level):
    return LEVELS.index(level) if level in LEVELS else 0


def get_next_tls_migration_step(target, found):
    """Return the next stage of a deployment's TLS migration on the way to the stage `target`.

    The stages are "off", "both" (TLS port added), "linked" (servers use TLS between them) and "required" (TLS only).
    `found` lists each server's current stage. An entry is "" if the server does not run yet, and None if it was not
    inspected.
    """
    wanted, known = _get_tls_migration_step_index(target), [LEVELS.index(each) for each in found if each]
    if not known or {*known} == {wanted}:
        return LEVELS[wanted]
    lowest, highest = min(known), max(known)
    if None in found and (lowest, wanted > 0) != (0, True):
        # An unobserved server may not have completed the previous step.
        return LEVELS[lowest]
    return LEVELS[lowest + 1 if wanted > lowest else highest - 1]


def _get_sentinel_host_names_by_deployment(sentinel_hosts):
    return {name: {each.name for each in hosts} for name, hosts in sentinel_hosts.items()}


def _build_ca_comparison_key(instance, deployment):
    """Return a comparison key for a deployment's CAs. Keys are equal if the signing CA and the trusted CAs match."""
    directory, certificate = instance.get_ca_directory_and_certificate()
    if certificate:
        return certificate.rstrip("\n"), read_trusted_cas(directory)
    return str(instance.values.get("redis_ca_dir", deployment))


def _group_deployments_by_shared_sentinel(members_of, sentinels_of):
    """Return lists of deployment names, grouped by shared Sentinels."""
    groups: list = []
    for name in members_of:
        hosts = set(sentinels_of.get(name, ()))
        overlapping = [group for group in groups if hosts & group[1]]
        groups = [group for group in groups if group not in overlapping]
        groups.append(
            ([each for group in overlapping for each in group[0]] + [name], hosts.union(*(g[1] for g in overlapping)))
        )
    return [names for names, _hosts in groups]


def describe_unfinished_tls_migrations(members_of, deployments):
    """Yield a warning for each deployment whose migration to or from TLS or mTLS needs another playbook run."""
    for name, members in members_of.items():
        level, target = deployments[name]["tls"], members[0].get_tls_setting()
        plain = sorted({address for each in members for address in each.plain}) if level == LINKED else []
        if level != target:
            yield (
                insert_after_error_code(
                    f"deployment {name}: redis_tls is {target}; after this run", LEVEL_MESSAGES[level]
                )
                + ". Run again to continue"
                + (
                    f" once these clients use TLS: {', '.join(plain[:MAX_LISTED_CLIENTS])}"
                    if plain and target == REQUIRED
                    else ""
                )
            )
        if deployments[name].get("clients") == "optional":
            yield (
                f"[TLS_CLIENT_AUTH_PENDING] deployment {name}: clients without a certificate are still accepted. "
                "The next run makes certificates mandatory"
            )


def plan_client_authentication(members):
    """Return the value of tls-auth-clients for a deployment: "no", "optional" or "yes".

    The value is "no" without mTLS. While mTLS is being enabled, it is "optional". It becomes "yes" in the first run
    that finds a client certificate on every machine of the deployment.
    """
    if members[0].get_tls_setting() == OFF or members[0].get_client_authentication() == "password":
        return "no"
    # Before the hosts are observed, assume the final state, so that they are compared with it.
    is_ready = all(each.observed_tls == "" or each.shows for each in members) or all(
        each.shows is None for each in members
    )
    return "yes" if is_ready or any(each.demands for each in members) else "optional"


def has_tls_between_servers(level):
    """Whether replication, Sentinels and the cluster bus use TLS at this stage of the TLS migration (`level`)."""
    return level in (LINKED, REQUIRED)


def validate_tls(instance, options, version=None):
    """Yield the errors in an instance's TLS variables. `version` is None if it is unknown."""
    if instance.get_tls_setting() == OFF:
        return
    for layer, values in instance.get_directives_by_config_variable().items():
        for name in MANAGED_DIRECTIVES:
            if name in values:
                where = format_variable_with_location(instance, (layer, name), f"{name} in {layer}")
                yield (
                    f"[REDIS_DIRECTIVE_MANAGED] {where}: is managed by Cistern when redis_tls is "
                    f"{instance.get_tls_setting()}. Remove it, or set redis_tls: off"
                )
    yield from ciphers.validate_ciphers(instance)
    port = instance.get_tls_port(options)
    if port == parse_integer_or_default(instance.get("redis_port", options), 0):
        yield (
            f"[TLS_PORT_CONFLICT] {instance.locate_setting_in_inventory('redis_tls_port')[0]}: is {port}, "
            "which is also the plain port. Use a different port"
        )
    yield from _check_default_tls_ports(instance, options)
    if instance.get_tls_setting() == REQUIRED and parse_integer_or_default(
        instance.values.get("redis_announce_port"), 0
    ):
        yield (
            f"[TLS_ANNOUNCE_PORT_CONFLICT] {format_variable_with_location(instance, 'redis_announce_port')}: "
            "applies to the plaintext port, which is closed when redis_tls is `required`. Remove it, "
            "and set redis_tls_port to the port that other hosts use"
        )
    series = tuple(int(part) for part in version.split(".")[:2]) if version else CERTIFICATE_LOGIN_MIN_VERSION
    if instance.has_certificate_authentication() and series < CERTIFICATE_LOGIN_MIN_VERSION:
        where = format_variable_with_location(instance, "redis_tls_clients")
        yield (
            f"[TLS_CERT_LOGIN_UNSUPPORTED] {where}: certificate authentication requires Redis 8.6 or later, but the "
            f"server is {version}. Set `redis_tls_clients: both`"
        )
    if modes.get_mode_by_name(instance.get_redis_mode()).has_slots and series < CLUSTER_TLS_MIN_VERSION:
        where = format_variable_with_location(instance, "redis_tls")
        yield (
            f"[TLS_CLUSTER_UNSUPPORTED] {where}: TLS in a cluster requires Redis 7.0 or later (for the directive "
            f"cluster-port), but the server is {version}"
        )


def _check_default_tls_ports(instance, options):
    """Yield an error if a default TLS port, which is the plaintext port plus an offset, exceeds 65535.

    TLS ports that the inventory sets explicitly are validated elsewhere.
    """
    ports = {"redis_tls_port": instance.get_tls_port(options)}
    if instance.get_tls_setting() == REQUIRED and modes.get_mode_by_name(instance.get_redis_mode()).has_sentinels:
        ports["redis_sentinel_tls_port"] = instance.get_sentinel_tls_port(options)
    for name, port in ports.items():
        if port > HIGHEST_PORT and name not in instance.values:
            reason = f"{name.replace('_tls', '')} plus {TLS_PORT_OFFSET}, but the highest port is {HIGHEST_PORT}"
            yield f"[TLS_DEFAULT_PORT_INVALID] {name}: defaults to {port}, which is {reason}. Set it to a free port"


def validate_tls_across_deployments(members_of, deployments):
    """Yield (is_error, message, hosts) for TLS settings that conflict between deployments.

    Deployments that share a Sentinel must agree on TLS and on the CA, and redis_rotate_certificates must name a
    deployment with TLS.
    """
    with_tls = [name for name, members in members_of.items() if members[0].get_tls_setting() != OFF]
    wanted = {each.name: each.values.get(ROTATE) for members in members_of.values() for each in members}
    for unknown in sorted({str(name) for name in wanted.values() if name} - {*with_tls}):
        remedy = f"Use one of {', '.join(with_tls)}" if with_tls else "Remove the variable"
        yield (
            True,
            f"[TLS_ROTATION_TARGET_UNKNOWN] {ROTATE}: {unknown} is not a deployment with TLS. {remedy}",
            [*wanted],
        )
    sentinels_of = {name: {each["host"] for each in deployments[name]["sentinels"]} for name in members_of}
    for names in _group_deployments_by_shared_sentinel(members_of, sentinels_of):
        declared = {name: members_of[name][0].get_tls_setting() for name in names}
        hosts = [each.name for name in names for each in members_of[name]]
        group_with_tls = [name for name in names if declared[name] != OFF]
        authorities = {_build_ca_comparison_key(members_of[name][0], name) for name in group_with_tls}
        if len({level == REQUIRED for level in declared.values()}) > 1:
            levels_text = ", ".join(f"{name} {level}" for name, level in declared.items())
            yield (
                True,
                f"[TLS_SENTINEL_MODE_MISMATCH] redis_tls: {' and '.join(names)} share a Sentinel, but have different "
                f"TLS modes ({levels_text}). A Sentinel uses TLS for all of its deployments or for none. Use the same "
                "value for these deployments, or give each its own Sentinels",
                hosts,
            )
        elif len(authorities) > 1:
            yield (
                True,
                f"[TLS_SENTINEL_CA_MISMATCH] redis_ca_dir: {' and '.join(group_with_tls)} share a Sentinel, whose "
                "certificate can come from only one CA. Use the same redis_ca_dir for these deployments. If you set "
                "redis_ca_certificate, that must be the same too",
                hosts,
            )
