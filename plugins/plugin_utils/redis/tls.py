"""How far TLS is introduced into a deployment: a run takes one step, and each leaves all that works at work. Pure.

off        plain text alone
both       TLS beside it; replicas, Sentinels and the bus of a cluster still speak plainly
linked     they speak TLS, and the plain port is open for clients that have not moved yet
required   no plain port

From one of them to its neighbour the servers of a deployment go in any order: each step needs only what all had before.
"""

from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_prefix
from ansible_collections.cistern.core.plugins.module_utils.redis import modes
from ansible_collections.cistern.core.plugins.module_utils.redis.tls import LEVELS, LINKED
from ansible_collections.cistern.core.plugins.plugin_utils.common.certificates import trusted_authorities
from ansible_collections.cistern.core.plugins.plugin_utils.common.validation import integer, label_of
from ansible_collections.cistern.core.plugins.plugin_utils.redis import ciphers
from ansible_collections.cistern.core.plugins.plugin_utils.redis.instance import TLS
from ansible_collections.cistern.core.plugins.plugin_utils.redis.variables import HIGHEST_PORT

OFF, BOTH, REQUIRED = LEVELS[0], LEVELS[1], LEVELS[-1]
# What only the toolkit may say where it introduces TLS.
COMPUTED = (
    *("tls-port", "tls-cert-file", "tls-key-file", "tls-ca-cert-file", "tls-ca-cert-dir", "tls-auth-clients"),
    *("tls-replication", "tls-cluster", "tls-client-cert-file", "tls-client-key-file", "tls-auth-clients-user"),
)
ROTATE = "redis_rotate_certificates"
# What a run leaves.
REACHED = {
    OFF: "[TLS_ROLLOUT_OFF] its servers speak plain text",
    BOTH: "[TLS_ROLLOUT_BOTH] its instances speak TLS beside plain text",
    LINKED: "[TLS_ROLLOUT_LINKED] its links speak TLS, and clients may still come without",
    REQUIRED: "[TLS_ROLLOUT_REQUIRED] its servers speak TLS alone",
}
SHOWN = 5
# The bus of a cluster has a port that does not move with TLS from this series on (cluster-port).
BUS_SINCE = (7, 0)
# A certificate may name the user that its owner is from this series on (tls-auth-clients-user).
USERS_SINCE = (8, 6)


def levels(members_of, watching):
    """Return {deployment: level of this run}.

    `members_of` are {deployment: instances}, `watching` {deployment: hosts whose Sentinels watch it}. A Sentinel speaks
    TLS to all that it watches or to none of them, so those that share one go together as long as one of them needs it.
    """
    found = {}
    for names in _together(members_of, _names(watching)):
        members = [each for name in names for each in members_of[name]]
        targets = {each.tls() for each in members}
        by_themselves = REQUIRED not in targets and not any(links(each.tls_found) for each in members)
        for group in [[name] for name in names] if by_themselves else [names]:
            found.update(dict.fromkeys(group, _level(group, members_of, watching)))
    return found


def _level(names, members_of, watching):
    """Return the level of deployments that go together: no further as long as the last step has not all come true."""
    members = [each for name in names for each in members_of[name]]
    target = max((each.tls() for each in members), key=_number)
    # a server without links does at once what the others do in two steps
    found = [
        LINKED if (each.tls_found, target, each.linked()) == (BOTH, REQUIRED, False) else each.tls_found
        for each in members
    ]
    present = {*filter(None, found)}
    if len(present) == 1 and not _is_whole(names, members, watching, links(*present)):
        return present.pop()
    reached = step(target, found)
    # nobody is shut out who is at work
    return LINKED if reached == REQUIRED and any(each.plain for each in members) else reached


def _is_whole(names, members, watching, by_tls):
    """Whether replicas follow, and Sentinels watch these deployments and speak as they should, as far as one knows."""
    known = [(name, each.sentinel) for name in names for each in watching.get(name, ()) if each.sentinel]
    watched = all(sentinel["tls"] == by_tls and name in sentinel["watches"] for name, sentinel in known)
    return watched and all(each.follows for each in members)


def _number(level):
    return LEVELS.index(level) if level in LEVELS else 0


def step(target, found):
    """Return the level that a run brings a deployment to.

    `found` is that of each server: '' where none runs yet, None where it was not observed.
    """
    wanted, known = _number(target), [LEVELS.index(each) for each in found if each]
    if not known or {*known} == {wanted}:
        return LEVELS[wanted]
    lowest, highest = min(known), max(known)
    if None in found and (lowest, wanted > 0) != (0, True):
        # the others have to have taken the step before, and nobody knows it
        return LEVELS[lowest]
    return LEVELS[lowest + 1 if wanted > lowest else highest - 1]


def _names(watching):
    return {name: {each.name for each in hosts} for name, hosts in watching.items()}


def _identify_authority(instance, deployment):
    """Return a value that is equal for deployments that sign with the same CA and trust the same CAs."""
    directory, certificate = instance.locate_authority()
    if certificate:
        return certificate.rstrip("\n"), trusted_authorities(directory)
    return str(instance.values.get("redis_ca_dir", deployment))


def _together(members_of, sentinels_of):
    """Return lists of deployments: each with those that share a Sentinel with it."""
    groups: list = []
    for name in members_of:
        hosts = set(sentinels_of.get(name, ()))
        beside = [group for group in groups if hosts & group[1]]
        groups = [group for group in groups if group not in beside]
        groups.append(([each for group in beside for each in group[0]] + [name], hosts.union(*(g[1] for g in beside))))
    return [names for names, _hosts in groups]


def on_the_way(members_of, deployments):
    """Yield what a run leaves for the next one, as sentences."""
    for name, members in members_of.items():
        level, target = deployments[name]["tls"], members[0].tls()
        plain = sorted({address for each in members for address in each.plain}) if level == LINKED else []
        if level != target:
            yield (
                with_prefix(f"deployment {name}: redis_tls is {target}; after this run", REACHED[level])
                + ", and the next one goes on"
                + (f" when nobody does any more ({', '.join(plain[:SHOWN])})" if plain and target == REQUIRED else "")
            )
        if deployments[name].get("clients") == "optional":
            yield (
                f"[TLS_CLIENT_AUTH_PENDING] deployment {name}: clients without a certificate are still served, "
                "and not after the next run"
            )


def clients(members):
    """Return whether clients are asked for a certificate: no, optional or yes.

    Who has none is served until each machine of the deployment has one: the run after that asks everybody.
    """
    if members[0].tls() == OFF or members[0].shown_by_clients() == "password":
        return "no"
    # before the machines have reported, what is declared is what they are compared with
    may = all(each.tls_found == "" or each.shows for each in members) or all(each.shows is None for each in members)
    return "yes" if may or any(each.demands for each in members) else "optional"


def links(level):
    """Whether replicas, Sentinels and the bus speak TLS at a level."""
    return level in (LINKED, REQUIRED)


def problems(instance, options, version=None):
    """Yield what is wrong with the variables of one instance; `version` is None where nobody knows it."""
    if instance.tls() == OFF:
        return
    for layer, values in instance.layers().items():
        for name in COMPUTED:
            if name in values:
                where = label_of(instance, (layer, name), f"{name} in {layer}")
                yield (
                    f"[REDIS_DIRECTIVE_MANAGED] {where}: is computed where redis_tls is {instance.tls()}; "
                    "leave it out, or write redis_tls: off"
                )
    yield from ciphers.problems(instance)
    port = instance.tls_port(options)
    if port == integer(instance.get("redis_port", options), 0):
        yield (
            f"[TLS_PORT_CONFLICT] {instance.where('redis_tls_port')[0]}: is {port}, which is the port without TLS; "
            "write another one"
        )
    yield from _beyond_the_last_port(instance, options)
    if instance.tls() == REQUIRED and integer(instance.values.get("redis_announce_port"), 0):
        yield (
            f"[TLS_ANNOUNCE_PORT_CONFLICT] {label_of(instance, 'redis_announce_port')}: is that of the plain port, "
            "which redis_tls: required "
            "closes; leave it out, and let redis_tls_port be the port that others use"
        )
    series = tuple(int(part) for part in version.split(".")[:2]) if version else USERS_SINCE
    if instance.knows_certificates() and series < USERS_SINCE:
        where = label_of(instance, "redis_tls_clients")
        yield (
            f"[TLS_CERT_LOGIN_UNSUPPORTED] {where}: certificates are logins from Redis 8.6 on, "
            f"and the server is {version}; write both"
        )
    if modes.of(instance.mode()).has_slots and series < BUS_SINCE:
        where = label_of(instance, "redis_tls")
        yield (
            f"[TLS_CLUSTER_UNSUPPORTED] {where}: a cluster needs Redis 7.0 for it, whose bus keeps its port; "
            f"this one is {version}"
        )


def _beyond_the_last_port(instance, options):
    """Yield where a port follows from the plain one, and there is none of this number; those written are told there."""
    ports = {"redis_tls_port": instance.tls_port(options)}
    if instance.tls() == REQUIRED and modes.of(instance.mode()).has_sentinels:
        ports["redis_sentinel_tls_port"] = instance.sentinel_tls_port(options)
    for name, port in ports.items():
        if port > HIGHEST_PORT and name not in instance.values:
            why = f"{TLS} above {name.replace('_tls', '')}, and ports end at {HIGHEST_PORT}"
            yield f"[TLS_DEFAULT_PORT_INVALID] {name}: would be {port}, {why}; write one that is free"


def of_deployments(members_of, deployments):
    """Yield (refuse, sentence, names) where deployments that share a Sentinel do not declare the same.

    And where new certificates are asked for that no deployment has.
    """
    having = [name for name, members in members_of.items() if members[0].tls() != OFF]
    wanted = {each.name: each.values.get(ROTATE) for members in members_of.values() for each in members}
    for unknown in sorted({str(name) for name in wanted.values() if name} - {*having}):
        known = f"write one of {', '.join(having)}" if having else "leave it out"
        yield (
            True,
            f"[TLS_ROTATION_TARGET_UNKNOWN] {ROTATE}: no deployment with TLS is called {unknown}; {known}",
            [*wanted],
        )
    sentinels_of = {name: {each["host"] for each in deployments[name]["sentinels"]} for name in members_of}
    for names in _together(members_of, sentinels_of):
        declared = {name: members_of[name][0].tls() for name in names}
        hosts = [each.name for name in names for each in members_of[name]]
        speaking = [name for name in names if declared[name] != OFF]
        folders = {_identify_authority(members_of[name][0], name) for name in speaking}
        if len({level == REQUIRED for level in declared.values()}) > 1:
            levels_text = ", ".join(f"{name} {level}" for name, level in declared.items())
            yield (
                True,
                f"[TLS_SENTINEL_MODE_MISMATCH] redis_tls: {' and '.join(names)} have a Sentinel in common, "
                "which speaks TLS to all or to none "
                f"({levels_text}); write the same for them, or give each Sentinels of its own",
                hosts,
            )
        elif len(folders) > 1:
            yield (
                True,
                f"[TLS_SENTINEL_CA_MISMATCH] redis_ca_dir: {' and '.join(speaking)} have a Sentinel in common, "
                "whose certificate is of one CA; "
                "write the same redis_ca_dir for them, and the same redis_ca_certificate if one of them has it",
                hosts,
            )
