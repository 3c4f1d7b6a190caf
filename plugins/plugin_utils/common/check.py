"""The base of the actions that validate an inventory. They contact no host and report all errors together."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Sequence

from ansible.module_utils.common.validation import check_type_list

from ...module_utils.host import access, records
from ...module_utils.host.errors import Refused
from ...module_utils.host.findings import Finding, format_all
from ...module_utils.host.formatting import format_count
from ...module_utils.host.quoting import escape_unprintable
from ..ansible_compat import TaskData, Variables
from . import hostvars, run_variables
from .action import Action
from .hostvars import HostVariables
from .results import Register

# Refusals that result from the data on the servers. The inventory may be valid.
DATA_SAFETY_CODES = {
    "CITUS_COORDINATOR_DATA_LOST",
    "CITUS_DATA_DIR_MISSING",
    "CITUS_DATA_DIR_NOT_EMPTY",
    "CITUS_FAILOVER_LOSES_COMMITS",
    "CITUS_MEMBERSHIP_UNKNOWN",
    "CITUS_NODE_ADDRESS_CHANGED",
    "CITUS_NODE_DATA_LOST",
    "CITUS_NODE_FOREIGN",
    "CITUS_NODE_IDENTITY_MISMATCH",
    "CITUS_PRIMARY_UNKNOWN",
    "CITUS_SETTING_BLOCKS_WRITES",
    "CITUS_SETTING_REDUCES_DURABILITY",
    "CITUS_SHARDS_MISSING",
    "CITUS_SHARD_MOVE_RUNNING",
    "CITUS_STANDBY_HAS_OTHER_DATA",
    "CITUS_UNTRUSTED_CODE",
    "CLUSTER_FUNCTIONS_UNREADABLE",
    "CLUSTER_FUNCTION_CONFLICT",
    "CLUSTER_INSUFFICIENT_MEMORY",
    "CLUSTER_JOINING_NODE_HAS_KEYS",
    "CLUSTER_ORPHANED_KEYS",
    "CLUSTER_SHARD_LOST",
    "CLUSTER_SLOT_OWNERSHIP_CONFLICT",
    "CLUSTER_USERS_MISSING",
    "MONITORING_RETENTION_REDUCED",
    "MONITORING_SERVICE_UNMANAGED",
    "REDIS_CLOCK_DIFFERS",
    "REDIS_CLUSTER_MODE_CHANGED",
    "REDIS_DATABASE_HAS_KEYS",
    "REDIS_DATA_INCOMPLETE",
    "REDIS_DATA_PATH_CHANGED",
    "REDIS_DATA_PATH_IN_USE",
    "REDIS_DISK_SPACE_LOW",
    "REDIS_DOWNGRADE_REFUSED",
    "REDIS_FLAVOR_DATA_LEFT",
    "REDIS_MODULE_UNLOADED",
    "REDIS_PRIMARY_HIDDEN",
    "REDIS_PRIMARY_MAY_BE_STALE",
    "REDIS_REPLICA_HAS_KEYS",
    "REDIS_REPLICA_KEYS_UNVERIFIED",
    "REDIS_REPLICA_LACKS_KEYS",
    "REDIS_REPLICA_LACKS_MEMORY",
    "REDIS_REPLICA_NOT_WRITABLE",
    "REDIS_RESTART_UNSAFE",
    "REDIS_RESTORE_UNFINISHED",
    "REDIS_SETTING_BLOCKS_WRITES",
    "REDIS_SETTING_EVICTS_KEYS",
    "REDIS_SETTING_REDUCES_DURABILITY",
    "REDIS_SETTING_UNVERIFIED",
    "REDIS_SITE_PARTLY_RETIRED",
    "REDIS_SOURCE_MEMBER_MISSING",
    "REDIS_SOURCE_REPLACES_DATA",
    "REDIS_SOURCE_TOO_LARGE",
    "REDIS_STOPPED_PRIMARIES",
    "REDIS_STOPPED_REPLICA_NEWER",
    "REDIS_TLS_REPLICATION_BUG",
    "SENTINEL_MONITOR_NAME_CONFLICT",
}
# Refusals of module_utils/host/fs.py.
UNSAFE_PATH_CODES = {"FILE_LINK_FOREIGN", "FILE_LINK_UNTRUSTED", "FILE_NOT_REGULAR"}
# A subject such as "redis_port (hosts.yml:3)" or "maxmemory in redis_config".
VARIABLE_SUBJECT = re.compile(r"(?:^| in )(?:redis|citus|cistern|cache|app_env|monitoring)_\w")
# Errors in the controller's CAs and certificates. They prevent signing, but leave the topology valid.
CERTIFICATE_CODES = ("TLS_CA_", "TLS_CERT_", "TLS_FILE_", "TLS_KEY_")


class InventoryCheck(Action):
    """The base class of the actions that validate the inventory on the controller.

    Subclasses implement validate(). `vars` is the current host's HostVariables and `inventory` its Inventory.
    `operation` is __cistern_operation, which the entry point of an operation sets, and `target` is cistern_target.
    Both are "" if unset. A target without an operation is an error.
    """

    _requires_connection = False
    ROLE = ""

    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        # Other roles only read the result. Their plays have other hosts, and may run in batches.
        caller = task_vars.get("role_name", self.ROLE)
        self.is_own_play = hostvars.ROLE_GROUPS.get(caller, caller) == hostvars.ROLE_GROUPS.get(self.ROLE, self.ROLE)
        self.vars = hostvars.resolve_host_variables(self._templar, task_vars, self.ROLE if self.is_own_play else caller)
        self.inventory = self.vars.inventory
        self.operation, self.target = task_vars.get("__cistern_operation", ""), self.vars.get("cistern_target") or ""
        strategy = self.inventory.source.strategy
        if strategy.rpartition(".")[2] in ("free", "host_pinned"):
            problem = f"{strategy} lets hosts run ahead of each other, and the role must coordinate them"
            remedy = "Use the default strategy, linear"
            return build_failure_result([Finding("PLAY_STRATEGY_UNSUPPORTED", problem, remedy, "strategy")])
        findings = list(self.validate())
        hosts = dict.fromkeys([*task_vars["ansible_play_hosts_all"], *self.inventory.list_read_hosts()])
        errors = [
            *run_variables.find_stored_variables(self.inventory.source, hosts),
            *self.inventory.find_global_variable_errors(),
            *(each for each in findings if each.is_critical),
        ]
        if not all(is_tolerated(each, bool(args.get("diagnosing"))) for each in errors):
            warnings = [each for each in findings if not each.is_critical]
            return build_failure_result(errors, warnings, task_vars["groups"]["all"] if args.get("machines") else ())
        return {
            "changed": False,
            "warnings": format_all(each for each in findings if not each.is_critical),
            **({"tolerated": [*map(records.dump, errors)]} if errors else {}),
            **records.dump(self.build_result() or {}),
        }

    def validate(self) -> Iterable[Finding]:
        """Return the errors, which are the critical findings, and the warnings."""
        raise NotImplementedError

    def build_result(self) -> object:
        """Return a record with the other fields of the task's result. Called only if the inventory is valid."""
        return None

    def will_apply_tagged_tasks(self, tags: Iterable[str]) -> bool:
        """Whether tasks with these `tags` will make changes in this run.

        The result is false in check mode, and if --tags or --skip-tags excludes the tasks. The current task's tags are
        added to `tags`, because the other tasks inherit the same tags.
        """
        return will_apply_tagged_tasks(self.vars, {*tags, *self._task.tags} - {"always"})

    def select_tags(self, tags: Iterable[str]) -> set[str]:
        """Return those of the role's `tags` whose tasks this run includes, in check mode too."""
        inherited = {self.ROLE, *self._task.tags} - {"always"}
        return {tag for tag in tags if are_tasks_selected(self.vars, {tag, *inherited})}


def is_tolerated(finding: Finding, is_diagnosing: bool) -> bool:
    """Whether a run continues despite a finding. The doctor signs no certificate, and reports such errors itself."""
    return not finding.is_critical or (is_diagnosing and finding.code.startswith(CERTIFICATE_CODES))


def require_removal_confirmation(variables: HostVariables, name: str, data_variable: str) -> Iterator[Finding]:
    """Yield an error unless cistern_confirm names the deployment or database that this run removes entirely.

    `data_variable` is the name of the variable that makes the removal delete the data too.
    """
    if name not in [str(each).strip() for each in check_type_list(variables.get("cistern_confirm") or [])]:
        yield Finding(
            "REMOVAL_UNCONFIRMED",
            f"this run would remove every server of {name}. The data is kept unless {data_variable} is true",
            f"To proceed, rerun with -e cistern_confirm={name}",
            "cistern_target",
        )


def find_hosts_that_skipped_role(
    variables: HostVariables, members: Iterable[str], register: Register
) -> Iterator[Finding]:
    """Yield an error if some hosts of the play skipped the role, and the inventory has no group for that role.

    Without such a group, Cistern treats every host of the play as a database server, so all of them must run the
    role.
    """
    batch = set(variables["ansible_play_batch"]) if variables.inventory.has_implicit_group else ()
    results = variables.inventory.results
    if skipped := [name for name in members if name in batch and not results.get_status(register, name)]:
        yield Finding(
            "ROLE_SKIPPED_ON_MEMBERS",
            "these hosts skipped the role, but by default Cistern treats every host of the play as a database server",
            "Put the servers in an inventory group, and name that group in cistern_groups",
            ", ".join(skipped),
        )


def list_excluded_hosts(variables: HostVariables) -> set[str]:
    """Return the hosts that --limit excludes from this play, unless site.yml has inspected them in this run."""
    others = {*variables["groups"]["all"]} - {*variables["ansible_play_hosts_all"]}
    limited = others if variables.get("ansible_limit") else ()
    return {name for name in limited if not variables.inventory.results.get_status(Register.OBSERVED, name)}


def will_apply_tagged_tasks(task_vars: Variables, tags: Iterable[str]) -> bool:
    """Whether tasks with these `tags` will make changes in this run: --tags selects them, and check mode is off."""
    return are_tasks_selected(task_vars, tags) and not task_vars["ansible_check_mode"]


def are_tasks_selected(task_vars: Variables, tags: Iterable[str]) -> bool:
    """Whether --tags and --skip-tags select the tasks that have these `tags`."""
    selected = {"all", "tagged", *tags} & set(task_vars["ansible_run_tags"])
    return bool(selected) and not set(tags) & set(task_vars["ansible_skip_tags"])


def require_tags(hosts: Iterable[str], problem: str, tags: Iterable[str]) -> Iterator[Finding]:
    """Yield an error if there are `hosts` on which the selected tasks depend on the skipped tasks with `tags`."""
    if names := ", ".join(hosts):
        remedy = f"Run without --tags and --skip-tags, or add --tags {','.join(tags)}"
        yield Finding("TAG_PREREQUISITE_SKIPPED", f"{problem}, and this run skips the tasks that do so", remedy, names)


def _is_about_variable(error: Finding, hosts: Collection[str]) -> bool:
    # A server that validates a whole file does not name the variable.
    if error.code.startswith("VAR_") or error.code.endswith("_CONFIG_REJECTED"):
        return True
    return bool(VARIABLE_SUBJECT.search(error.subject)) and error.subject.partition(", ")[0] not in hosts


def build_refusal_result(heading: Finding, refusal: Refused) -> TaskData:
    """Return the failed task result that lists an operation's obstacles under one heading."""
    messages = [escape_unprintable(text) for text in format_all(refusal.args)]
    return {**build_failure_result([]), "msg": str(heading), "validation_errors": {str(heading): messages}}


def build_failure_result(
    errors: Sequence[Finding], warnings: Sequence[Finding] = (), inspected: Collection[str] = ()
) -> TaskData:
    """Return the failed task result for validation errors. Data-loss errors are listed under their own heading.

    `inspected` has the inventory's hosts if the check follows their inspection. The inventory alone has then passed
    an earlier check, so an error is about the servers' state unless it is about a variable.

    `validation_errors` is {heading: messages}. They are not in `msg`, which ansible-core 2.19 and later print twice.
    `warnings` are shown only with data-loss errors, so that the operator sees them before confirming a risk.
    """
    risks = format_all(each for each in errors if each.code in DATA_SAFETY_CODES)
    unsafe = format_all(each for each in errors if each.code in UNSAFE_PATH_CODES)
    lockouts = format_all(each for each in errors if each.code in access.CODES)
    others = [each for each in errors if each.code not in {*DATA_SAFETY_CODES, *UNSAFE_PATH_CODES, *access.CODES}]
    states = format_all(each for each in others if inspected and not _is_about_variable(each, inspected))
    mistakes = [text for text in format_all(others) if text not in states]
    sections = {
        # The wrong vault causes other errors too, so this comes first.
        Finding("ACCESS_AT_RISK", "The run was refused because it would lock out clients."): lockouts,
        Finding("INVENTORY_INVALID", f"The inventory has {format_count(len(mistakes), 'error')}."): mistakes,
        Finding(
            "DATA_AT_RISK", f"The run was refused due to {format_count(len(risks), 'risk')} to the servers' data."
        ): risks,
        Finding("HOST_PATHS_UNSAFE", f"The run was refused due to {format_count(len(unsafe), 'unsafe path')}."): unsafe,
        Finding("SERVERS_NOT_READY", "The run was refused due to the servers' current state."): states,
    }
    return {
        "failed": True,
        "msg": "Validation failed. None of the requested changes was made.",
        "validation_errors": {
            str(heading): [escape_unprintable(text) for text in texts] for heading, texts in sections.items() if texts
        },
        **({"warnings": format_all(warnings)} if risks and warnings else {}),
        # Makes Ansible's callbacks indent the result, as they do for `assert`, so that each error has its own line.
        "_ansible_verbose_always": True,
    }
