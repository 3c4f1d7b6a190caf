"""The entry point of the Redis validation, which runs before the hosts are inspected and again afterwards."""

from __future__ import annotations

import dataclasses
import uuid
from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass
from functools import cached_property

from ...module_utils.host.claims.spec import Claims
from ...module_utils.host.findings import Finding
from ...module_utils.redis import modes
from ...module_utils.redis.inspection.spec import RedisObservation
from ..common.backup_directories import find_missing_directories, rate_for_run
from ..common.check import require_tags
from ..common.client_cas import check_redis_and_citus_use_separate_cas
from ..common.hostvars import Inventory
from ..common.results import Register
from ..common.validation import Unverified
from ..host import opt_in
from ..host.claims import find_resource_problems
from ..host.proxies import refuse_deleted_variable
from . import (
    backup,
    certificates,
    changes,
    claims,
    cluster_checks,
    clusters,
    dependents,
    deployment_checks,
    deployments,
    host_selection,
    instance_checks,
    lockouts,
    machine_checks,
    proxies,
    rollout,
    scope,
    sentinel_checks,
    start_risks,
    takeover,
    target_checks,
    tls,
    tls_checks,
    upgrade,
    user_checks,
)
from .deployments import Deployments
from .reporting import affect, merge_hosts
from .result import CheckResult, MachineSettings, Members, Selection
from .spec import Instance, Spec, group_by_machine
from .tls import Observed
from .tls_checks import CertificateHolder

# The operations whose first check requires cistern_target. They claim no new ports or directories.
TARGETED_OPERATIONS = ("redis_rebalance", "redis_remove", "redis_restart", "redis_restore", "redis_rotate_scope")
TAGS = ("redis_install", "redis_configure", "redis_sentinel")


@dataclass(frozen=True)
class Request:
    # The options of the action redis_check, whose documentation explains them.
    machines: bool = False
    offline: bool = False
    applications: bool = False
    diagnosing: bool = False
    observed: Register = Register.REDIS_OBSERVED
    # See InventoryCheck.
    operation: str = ""
    target: str = ""
    is_own_play: bool = True
    # The hosts that --limit excludes.
    excluded: Collection[str] = ()
    # False if check mode or tags prevent changes to the servers.
    applies_changes: bool = True
    # Those of TAGS that the run includes.
    tags: Collection[str] = TAGS
    # Whether the run includes the tag redis_backup, and the names in cistern_confirm.
    includes_backups: bool = True
    confirmed: Collection[str] = ()


class Check:
    """One validation of all Redis hosts. It ignores --limit, because the instances of a machine share its resources.

    During a removal, `spec` and `deployments` describe the inventory as it will be afterwards.
    """

    def __init__(self, inventory: Inventory, request: Request) -> None:
        self.inventory, self.request = inventory, request
        self._play = inventory.source.current
        self._playing: list[str] = self._play["ansible_play_hosts_all"]
        declared = Spec.read(inventory)
        self._results = {
            name: inventory.results.get(request.observed, RedisObservation, name) for name in declared.hosts
        }
        # The first check ignores the results of an earlier play, except for their TLS levels.
        self._inspected: Observed = self._results if request.machines else {}
        self._declared = _apply_baseline_overrides(declared, self._inspected)
        # Several cluster hosts can be removed in one run, so that slots move only once.
        self._removed = scope.split_target(request.target) if request.operation == "redis_remove" else []
        is_routine = request.is_own_play and not request.operation
        self._states = {} if is_routine else tls.read_states(inventory.results, declared)
        self.removal = deployments.plan_removal(self._declared, self._removed, self._results, self._states)
        self.spec, self.deployments = self.removal.spec, self.removal.deployments
        self._is_targeted = request.operation in TARGETED_OPERATIONS and not request.machines
        target = request.target if request.operation.startswith("redis_") else ""
        self._scope = scope.select_scope(self._declared, target, self.spec if self._removed else None)
        # The hosts of the play that this run may change.
        self._acting = [name for name in self._playing if not self._scope or name in self._scope.hosts]

    def find_problems(self) -> Iterator[Finding]:
        """Yield all errors and warnings."""
        observed = self._observed if self.request.machines else {}
        refused = changes.find_changes_of_fixed_variables(self._declared, observed)
        if refused := refused or start_risks.find_incomplete_starts(observed):
            # The other errors would follow from these, and their remedies would lead further astray.
            yield from refused
            return
        hosts = self._scope.instances if self._scope else None
        yield from validate_inventory(self.spec, self.deployments, self._inspected, self.request.offline, hosts=hosts)
        yield from deployment_checks.find_unresolved_names(self._declared)
        yield from self._validate_operation()
        yield from proxies.validate_proxies(self.inventory, self._declared)
        yield from check_redis_and_citus_use_separate_cas(self.inventory, bool(self.request.operation))
        if removed := user_checks.list_removed_users(self._declared, observed):
            yield from user_checks.find_removed_application_users(self._declared, removed, self._applications)
        if self.request.applications:
            yield from user_checks.find_applications_with_admin_access(self._declared, self._applications)
        if self.request.is_own_play:
            batch, active = self._play["ansible_play_batch"], self._play["ansible_play_hosts"]
            yield from target_checks.find_deployments_split_across_serial_batches(self.deployments, batch, active)
        # The inspection supplies the present policy. No operation is refused, because it may end an incident.
        if self.request.offline or (self.request.machines and not self.request.operation):
            yield from takeover.find_unstated_policies(self.spec, observed)
        if self.request.machines:
            yield from self._validate_against_hosts()

    def build_result(self) -> CheckResult:
        """Return the topology and, after the inspection, the hosts to change. Requires a valid inventory."""
        sentinels = {name: each.sentinel_hosts for name, each in self.deployments.items()}
        result = CheckResult(
            id=uuid.uuid4().hex,
            deployments=self.deployments,
            members={
                name: Members(each.instance_hosts, sentinels.get(name, []))
                for name, each in self.removal.before.items()
            },
            instances=list(self.spec.instances),
            sentinels=deployments.list_sentinels(self.deployments),
            machines=describe_machines(self._declared, self._list_machine_owners()),
            claims=self._claims,
            resolved_names={
                each.given_address: each.resolved_address for each in self._declared.servers if each.resolved_address
            },
            proxied=proxies.list_proxied_deployments(self.inventory),
            leaving=self.removal.leaving,
            scope=self._scope,
        )
        if not self.request.machines:
            return result
        first = self.inventory.results.require(Register.REDIS_CHECK, CheckResult)
        return dataclasses.replace(
            result, id=first.id, upgrades=self._upgrade_plan.upgrades, selected=self._select_hosts()
        )

    def _list_machine_owners(self) -> list[str]:
        """Return the hosts that may act for their machine. An instance outside the scope must not be chosen."""
        own = self._scope.instances if self._scope else self._declared.instances
        return [name for name in self._acting if name in own or name not in self._declared.instances]

    def _validate_operation(self) -> Iterator[Finding]:
        operation, target, before = self.request.operation, self.request.target, self.removal.before
        names = (scope.split_target(target) if operation in scope.MULTIPLE_TARGETS else []) or [target]
        begins_rotation = operation == "redis_rotate" and not self.request.machines
        if self._is_targeted or begins_rotation or operation in ("redis_upgrade", "redis_promote"):
            allowed = modes.SHARDED if operation == "redis_rebalance" else None
            for each in names:
                yield from target_checks.validate_target_deployment(each, before, operation == "redis_remove", allowed)
        if operation in ("redis_restart", "redis_rotate", "redis_upgrade"):
            for name in self._covered:
                yield from tls.refuse_interrupted_migration(self.spec.deployments[name], self._states)
        if operation == "redis_upgrade":
            for each in names:
                yield from upgrade.validate_upgrade_request(self._declared, each)
        if operation == "redis_promote" and target in self.spec.deployments:
            yield from target_checks.validate_promotion(self.spec.deployments[target], self._playing)
        if operation == "redis_rotate_scope" and self._scope:
            yield from scope.warn_about_unrotated_passwords(self._declared, self._scope)
            affected = {
                host: each for host, each in self._applications.items() if each.deployment in ("", *self._covered)
            }
            found = user_checks.find_applications_with_admin_access(self._declared, affected)
            yield from (each for each in found if each.is_critical)
            uses = {
                host: [each.deployment, *(one.deployment for one in proxies.read_proxy(self.inventory[host]).listeners)]
                for host, each in self._applications.items()
            }
            yield from target_checks.check_password_rotation_includes_all_hosts(names, before, uses, self._playing)
        if operation == "redis_remove":
            yield from clusters.check_node_removal_includes_remaining_node(self.deployments, self._playing)
            yield from target_checks.validate_uninstall(self.removal, self._playing)

    def _validate_against_hosts(self) -> Iterator[Finding]:
        observed, request, covered = self._observed, self.request, self._covered
        yield from lockouts.find_lockouts(self.spec, covered, observed, request.operation, request.confirmed)
        yield from self._upgrade_plan.findings
        if self._scope and request.operation != "redis_restart":
            yield from scope.find_shared_changes(self.spec, self._scope, observed, request.operation)
        yield from self._find_resource_problems()
        yield from changes.find_listener_errors(self.spec, observed)
        yield from takeover.find_changes_by_defaults(self.spec, self.deployments, observed)
        if not request.operation:
            yield from changes.warn_of_leftovers(self.spec, self.deployments, observed)
            yield from start_risks.find_starts_without_late_members(covered, observed)
            for name in covered:
                yield from tls_checks.refuse_stalling_replication(
                    self.spec.deployments[name], self._latest, request.confirmed
                )
        yield from self._clusters.findings
        yield from self._find_skipped_prerequisites()
        yield from self._find_missing_repositories()
        yield from opt_in.find_services_installed_without_opt_in(self.inventory, self._acting, [request.observed])
        yield from start_risks.find_data_loss_risks_on_start(covered, observed)
        yield from start_risks.find_split_brain_errors(covered, observed)
        for name, each in covered.items():
            yield from tls.describe_unfinished_migration(self.spec.deployments[name], each.tls, each.clients, observed)
        yield from tls_checks.check_ca_change_includes_all_hosts(covered, observed, request.excluded)
        yield from tls_checks.check_controller_has_cas(self.spec, covered, self._latest)
        if request.operation in ("", "redis_promote", "redis_restart", "redis_upgrade"):
            yield from dependents.find_broken_dependents(self.spec, self.deployments, observed, self._play, self._scope)
        if request.operation == "redis_rotate":
            yield from user_checks.find_unchecked_rules(observed)
        for one in map(self.spec.deployments.__getitem__, covered):
            if one.first.external_primary:
                from . import following  # Few inventories need it.

                yield from following.validate_against_hosts(one, observed, request.operation)
        restarted = request.target if request.operation == "redis_restart" else ""
        proxied = proxies.list_proxied_deployments(self.inventory)
        yield from rollout.find_unsafe_changes(self.spec, covered, observed, request.excluded, restarted, proxied)
        if not restarted:
            yield from self._find_deleted_proxies(proxied)

    def _find_missing_repositories(self) -> list[Finding]:
        sets_up = not self.request.operation and self.request.includes_backups
        found: list[Finding] = []
        for name, deployment in self._covered.items():
            results = {host: self._observed.get(host) for host in deployment.instance_hosts}
            states = {host: each.backup_directory for host, each in results.items() if each and each.backup_directory}
            errors = find_missing_directories(states, name, "redis", self.request.confirmed)
            found += (affect(rate_for_run(error, "redis", sets_up), [host]) for error, host in errors)
        return merge_hosts(found, self.spec.instances)

    def _find_deleted_proxies(self, proxied: Collection[str]) -> Iterator[Finding]:
        for name, each in self._covered.items():
            reports = (tls.get_instance_report(self._observed, host) for host in each.instance_hosts)
            if name not in proxied and any(report and report.admits_proxies for report in reports):
                yield from refuse_deleted_variable(self.inventory, "redis", name)

    def _find_skipped_prerequisites(self) -> Iterator[Finding]:
        """The backup jobs check their own prerequisite, because a playbook installs them without an inspection."""
        tags, instances = self.request.tags, self.spec.instances
        observed = {name: each for name, each in self._observed.items() if each and name in instances}
        bare = [name for name, each in observed.items() if instances[name].flavor.server not in each.facts.packages]
        if "redis_configure" in tags and "redis_install" not in tags:
            yield from require_tags(bare, "Redis must be installed first", ["redis_install"])
        if "redis_configure" in tags and "redis_sentinel" not in tags:
            # Clients that verify the Sentinels' certificates would find no primary, although the servers work.
            expiring = certificates.list_sentinels_to_renew_with_servers(self.deployments, self._observed)
            yield from require_tags(expiring, "The Sentinel's certificate must be renewed with the servers'", TAGS[1:])
        if "redis_sentinel" in tags and "redis_configure" not in tags:
            monitored = {host for each in self.deployments.values() if each.sentinels for host in each.instance_hosts}
            new = [
                name for name, each in observed.items() if name in monitored and each.instance and not each.instance.tls
            ]
            yield from require_tags(new, "Redis must be configured before Sentinel", TAGS[:2])

    def _find_resource_problems(self) -> list[Finding]:
        hosts = self.spec.hosts
        usage = {name: each.facts.usage for name in self._claims if (each := self._results[name]) and each.facts.usage}
        machines = {name: each.machine for name, each in hosts.items()}
        found = find_resource_problems(self._claims, usage, machines, claims.list_named_servers(self.spec))
        if any(machine_checks.has_other_flavor_installed(each, self._results[name]) for name, each in hosts.items()):
            # The run is refused anyway, and these errors would advise stopping the deployment's own servers.
            return [each for each in found if not each.is_critical]
        return found

    def _select_hosts(self) -> Selection:
        hosts = self.spec.hosts
        observed = {name: result for name, result in self._observed.items() if name in hosts}
        selected = host_selection.select_hosts(
            self.spec, self._covered, observed, self._clusters.changing, self.request.applies_changes
        )
        return dataclasses.replace(
            selected,
            moved_primaries=rollout.find_primaries_with_changed_endpoint(self._covered, observed),
            unreachable=[name for name in self._observed if not self._was_reached(name)],
        )

    def _was_reached(self, host: str) -> bool:
        """Whether a host could be contacted, even if its inspection failed."""
        statuses = (
            self.inventory.results.get_status(each, host) for each in (self.request.observed, Register.OBSERVED)
        )
        return any(status and not status.unreachable for status in statuses)

    @cached_property
    def _observed(self) -> Observed:
        """The results of the hosts in the play, omitting those that skipped the role."""
        active, results = {*self._play["ansible_play_hosts"]}, self.inventory.results
        hosts = (name for name in self._acting if name not in active or results.get_status(self.request.observed, name))
        return {name: self._results.get(name) for name in hosts}

    @cached_property
    def _latest(self) -> Observed:
        """The results of all hosts. For a host without one, the result of the inspection at the start of site.yml."""
        results = self.inventory.results
        return {
            name: each or results.get(Register.OBSERVED, RedisObservation, name) for name, each in self._results.items()
        }

    @cached_property
    def _covered(self) -> Deployments:
        """The deployments that this run may change."""
        names = self._scope.deployments if self._scope else self.deployments
        return {name: each for name, each in self.deployments.items() if name in names}

    @cached_property
    def _upgrade_plan(self) -> upgrade.Plan:
        if self.request.operation == "redis_restart":
            return upgrade.Plan({}, [])
        hosts = self._scope.instances if self._scope else self._declared.hosts
        return upgrade.plan_upgrades(self._declared, {name: self._latest[name] for name in hosts})

    @cached_property
    def _clusters(self) -> clusters.ClusterComparison:
        return clusters.compare_clusters_with_inventory(self._covered, self._observed)

    @cached_property
    def _claims(self) -> dict[str, Claims]:
        if self._is_targeted:
            return {}
        return claims.list_claims(self.spec, self._scope)

    @cached_property
    def _applications(self) -> dict[str, user_checks.Application]:
        return user_checks.read_applications(self.inventory)


def _apply_baseline_overrides(spec: Spec, observed: Observed) -> Spec:
    """Return a Spec with the directives that included files and custom templates set on the hosts."""
    instances = {
        name: Instance(each.variables, report.baseline_overrides)
        for name, each in spec.instances.items()
        if (report := tls.get_instance_report(observed, name)) and report.baseline_overrides
    }
    return Spec(spec.instances | instances, spec.sentinel_group)


def validate_inventory(
    spec: Spec,
    described: Deployments,
    observed: Observed,
    offline: bool = False,
    is_adoption: bool = False,
    hosts: Collection[str] | None = None,
) -> list[Finding]:
    """Return the errors and warnings of each instance, machine and deployment.

    A problem that several hosts have appears once, and lists them. `offline` means that no inspection of the hosts
    follows. `is_adoption` means that the settings come from running servers. `hosts` restricts the checks of single
    instances, which take most of the time.
    """
    found: list[Finding] = []
    for name, sentinel in spec.sentinel_group.items():
        if name not in spec.instances:
            found += (affect(each, [name]) for each in instance_checks.validate_variables(sentinel))
    for name, instance in spec.instances.items():
        if hosts is not None and name not in hosts:
            continue
        result = observed.get(name)
        is_installed = is_adoption or (result is not None and instance.flavor.server in result.facts.packages)
        problems = _rate_unverified(_validate_instance(instance, result), is_installed, offline or result is not None)
        found += (affect(each, [name]) for each in problems)
    sentinel_only = tls_checks.list_sentinel_only_holders(spec, described)
    for holder in sentinel_only:
        found += (affect(each, [holder.host.name]) for each in tls_checks.find_certificate_errors(holder))
    holders = [*(CertificateHolder(each, each) for each in spec.instances.values()), *sentinel_only]
    found += [
        *machine_checks.find_conflicts(spec, observed),
        *machine_checks.check_memory(spec, observed),
        *machine_checks.check_flavors(spec, observed),
        *machine_checks.check_shared_variables(spec),
        *deployment_checks.check_migrations_to_valkey(spec, observed),
        *deployment_checks.validate_deployments(spec, described),
        *tls_checks.validate_across_deployments(spec),
        *cluster_checks.find_cluster_variables_on_non_cluster_hosts(list(spec.instances.values())),
        *deployment_checks.find_duplicate_endpoints(described),
        *sentinel_checks.validate_monitors(spec),
        *tls_checks.find_certificate_warnings(holders),
        *backup.check_repositories(spec),
    ]
    return merge_hosts(found, spec.instances)


def _validate_instance(instance: Instance, observed: RedisObservation | None) -> list[Finding]:
    version = instance_checks.get_redis_version(instance, observed)
    return [
        *instance_checks.validate_variables(instance),
        *instance_checks.validate_directives(instance, observed),
        *instance_checks.validate_data_and_log_paths(instance),
        *instance_checks.validate_directive_paths(instance),
        *backup.validate_backup(instance),
        *(observed.backup_probe if observed else ()),
        *user_checks.validate_users(instance, version),
        *tls_checks.validate_tls(instance, version),
        *tls_checks.find_certificate_errors(CertificateHolder(instance, instance)),
        *instance_checks.reject_downgrade(instance, observed),
        *user_checks.locate_rejected_rules(
            instance, observed.instance.errors if observed and observed.instance else ()
        ),
        *user_checks.find_users_that_can_redirect_sentinels(instance, version),
        *user_checks.find_users_that_can_change_functions(instance, version),
    ]


def _rate_unverified(problems: list[Finding], is_installed: bool, is_last_check: bool) -> Iterator[Finding]:
    """Yield the problems of one instance, with each Unverified as an error, as a warning, or not at all."""
    is_invalid = any(each.is_critical and not isinstance(each, Unverified) for each in problems)
    for each in problems:
        if not isinstance(each, Unverified):
            yield each
        elif is_installed:  # The server has already decided.
            continue
        # An unlisted value is usually a mistake, so it accompanies other errors. An unlisted name is usually valid.
        elif is_invalid and not each.code.startswith("REDIS_DIRECTIVE_"):
            yield each
        elif is_last_check:
            yield each.as_warning()


def describe_machines(spec: Spec, playing: Iterable[str]) -> dict[str, MachineSettings]:
    """Return the settings of each inventory host that depend on its machine. `playing` lists the hosts in the play."""
    found, playing = {}, set(playing)
    for hosts in group_by_machine(spec.hosts.values()).values():
        instances = [each for each in hosts if isinstance(each, Instance)]
        owner = next((each.name for each in hosts if each.name in playing), None)
        firsts = {each.deployment: each.name for each in reversed(instances) if each.name in playing}
        backlog = max((each.get_integer("tcp-backlog") for each in instances), default=0)
        for each in hosts:
            found[each.name] = MachineSettings(
                is_owner=each.name == owner,
                is_first=each.name in firsts.values(),
                tcp_backlog=backlog,
                has_tls=any(instance.tls != tls.OFF for instance in instances),
            )
    return found
