"""Check the ACL users: undeclared ones, passwords, differences between instances, and denied requests. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping

from ....module_utils.doctor.redis import AclUser, Denial
from ....module_utils.host.findings import Severity
from ....module_utils.redis import acl, proxy
from ...redis.deployments import Deployment
from ..diagnosis import Diagnosis, DoctorFinding, join_names
from ..permissions import derive_access

MAX_LISTED = 8
DECLARE_USERS = "Declare them in redis_users, with `state: absent` to delete one, and run cistern.core.redis."


def collect_findings(case: Diagnosis) -> Iterator[DoctorFinding]:
    for host, _sentinel, sentinel in case.iter_sentinels():
        yield from _check_declared(case, "SENTINEL_UNMANAGED_USER", host, sentinel.users, ())
    for host, instance, state in case.iter_instances():
        declared = [user.name for user in instance.present_users]
        yield from _check_declared(case, "ACL_USER_UNDECLARED", host, state.users, declared)
        # REDIS_AUTH_DISABLED covers the default user.
        if names := [
            name for name, user in state.users.items() if user.enabled and user.nopass and name != acl.DEFAULT
        ]:
            text = f"Some ACL users accept any password. {DECLARE_USERS}"
            yield case.make_finding(
                "ACL_USER_NOPASS", host, text, {"users": join_names(names)}, case.format_cli(host, "acl list")
            )
        denied = sorted((each for each in state.denied if _is_relevant(case, each)), key=lambda each: -each.count)
        if denied:
            text = "The server denied requests in the last hour."
            evidence = {"most frequent": [_format_denial(each) for each in denied[:MAX_LISTED]]}
            yield case.make_finding("ACL_REQUESTS_DENIED", host, text, evidence, case.format_cli(host, "acl log"))
    for deployment in case.deployments.values():
        restricted, missing = [*_check_default_user(case, deployment)], [*_check_proxy_user(case, deployment)]
        yield from restricted + missing
        if deployment.traits.linked:
            reported = [name for name, found in ((acl.DEFAULT, restricted), (proxy.USER, missing)) if found]
            yield from _check_consistency(case, deployment, reported)


def _check_default_user(case: Diagnosis, deployment: Deployment) -> Iterator[DoctorFinding]:
    for host in deployment.instance_hosts:
        state = case.get_evidence(host).redis
        # A restore blocks writes on purpose.
        if not state or not state.revoked_rules or acl.RESTORE in state.users:
            continue
        rules = " ".join(rule for rule in state.users[acl.DEFAULT].rules if not rule.startswith("("))
        access = derive_access(acl.DEFAULT, rules)
        is_usable = access.reads and access.writes and not access.prefix
        severity = Severity.WARNING if is_usable or not case.get_instance(host).default_user else None
        text = f"The permissions of the user {acl.DEFAULT} are restricted."
        if state.persistence == "aof":
            text += " Redis replays the AOF as that user, even if it is disabled, so a restart would drop transactions."
            severity = None
        fix = case.format_reprovision_command(host)
        yield case.make_finding("ACL_DEFAULT_USER_RESTRICTED", host, text, {"rules": rules}, fix, severity)


def _check_proxy_user(case: Diagnosis, deployment: Deployment) -> Iterator[DoctorFinding]:
    is_proxied = any(deployment.name in each.proxied for each in case.hosts.values())
    for host in deployment.instance_hosts if is_proxied else ():
        state = case.get_evidence(host).redis
        if state and state.users and not (proxy.USER in state.users and state.users[proxy.USER].enabled):
            text = f"The user {proxy.USER} is missing or disabled, so the proxies cannot check this server."
            yield case.make_finding("ACL_PROXY_USER_MISSING", host, text, {}, case.format_playbook_command("redis"))


def _check_declared(
    case: Diagnosis, code: str, host: str, users: Mapping[str, AclUser], declared: Collection[str]
) -> Iterator[DoctorFinding]:
    if names := acl.list_undeclared_users({name: ["on"] for name, user in users.items() if user.enabled}, declared):
        advice = "the fix removes all undeclared users, so first add those that you need to redis_users"
        evidence = {"users": acl.format_user_names(names), "recovery": advice}
        fix = case.format_reprovision_command(host, "-e redis_users_policy=exact")
        yield case.make_finding(code, host, "Some enabled ACL users are not in the inventory.", evidence, fix)


def _is_relevant(case: Diagnosis, denial: Denial) -> bool:
    if denial.reason == "tls-cert":
        # Servers and local services present a certificate, and then log in with a password.
        is_server = any(denial.user in each.all_hosts for each in case.deployments.values())
        return not is_server and not denial.user.startswith("programs of ")
    # Cistern tries a password for both `default` and its own users.
    return denial.reason != "auth" or not (denial.user == acl.DEFAULT or denial.user.startswith(acl.PREFIX))


def _format_denial(denial: Denial) -> str:
    return f"{denial.count} x {denial.target} by {denial.user} from {denial.address or 'localhost'} ({denial.reason})"


def _check_consistency(case: Diagnosis, deployment: Deployment, reported: Collection[str]) -> Iterator[DoctorFinding]:
    """The `reported` users have a more specific finding."""
    states = [(host, case.get_evidence(host).redis) for host in deployment.instance_hosts]
    listed = [(host, state) for host, state in states if state and state.users]
    # Releases print equal rules differently. Mixed versions have their own finding.
    if len({state.version for _host, state in listed}) != 1:
        return
    first, reference = listed[0]
    for host, state in listed[1:]:
        compared = {*state.users, *reference.users} - {*reported}
        names = sorted(name for name in compared if state.users.get(name) != reference.users.get(name))
        if names:
            text = f"Some ACL users differ from those on {first}, so a failover would change their permissions."
            fix = case.format_reprovision_command(host, "--check")
            evidence = {"users": join_names(names), "recovery": DECLARE_USERS}
            yield case.make_finding("ACL_USER_INCONSISTENT", host, text, evidence, fix)
