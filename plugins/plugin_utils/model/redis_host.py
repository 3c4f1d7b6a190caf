"""The task arguments that a host's Redis instance and Sentinel share: packages, certificates and run state."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field
from functools import cached_property

from ...module_utils.host.apt_sources import Source
from ...module_utils.host.certificate import Certificate, CertificateState
from ...module_utils.host.facts import Facts
from ...module_utils.host.files import File
from ...module_utils.host.findings import strip_code
from ...module_utils.host.repositories import WantedPackage
from ...module_utils.redis import flavors
from ...module_utils.redis.flavors import PACKAGE_PREFIXES
from ...module_utils.redis.inspection.spec import RedisObservation
from ..common import repositories
from ..common.rendering import FileTemplate
from ..common.results import Register
from ..redis import certificates, installation, packages, users
from ..redis.deployments import Deployment, Deployments
from ..redis.result import CheckResult, MachineSettings, Selection
from ..redis.spec import Host, Instance
from . import signing
from .base import Model, build_file_spec, build_needrestart_exclusion
from .signing import NamedAuthority, SigningRequest

APT_SOURCES = "/etc/apt/sources.list.d/cistern-redis.sources"
APT_KEY = "/etc/apt/keyrings/cistern-redis.asc"
IMAGE_PRESET = "/etc/systemd/system-preset/00-cistern-redis-image.preset"
DROP_IN_TEMPLATES = "etc/systemd/system/redis-server.service.d"
TLS_PACKAGES = ("python3-cryptography", "openssl")
WILDCARD_ADDRESSES = ("*", "::*", "0.0.0.0", "::")


@dataclass(frozen=True)
class CertificateTasks:
    """The input of tasks/certificates.yml. A request is None unless its certificate must be issued."""

    is_needed: bool = False
    # Why a certificate must be issued, for messages, or "".
    reason: str = ""
    authority: NamedAuthority | None = None
    trust_files: list[File] = field(default_factory=list)
    server: SigningRequest | None = None
    client: SigningRequest | None = None
    # Whether an external CA has issued the server's certificate.
    is_external: bool = False


@dataclass(frozen=True)
class PackageTasks:
    """The input of tasks/install.yml, repository.yml and packages_after.yml."""

    missing: list[str]
    # The packages that install.yml holds, and those that hold.yml holds or releases.
    held_on_install: list[str]
    wrongly_held: list[str]
    # Selects the held packages that install.yml may have to upgrade with a missing one, or is "".
    released_prefix: str
    # Whether to inspect the host again and compare the installed version with the pin.
    checks_version: bool
    installed_version: str
    # The reason why check mode cannot determine the versions of the missing packages, or "".
    unknown_reason: str
    has_current_lists: bool
    # None for the distribution's packages.
    source: Source | None
    # The version that a repository must offer before it is pinned, unless it is installed.
    wanted: list[WantedPackage]
    files: list[FileTemplate]
    sources_file: str
    # Whether the repository, its key or the version pin differs.
    changes_repository: bool
    # The shell commands that dpkg runs before and after its work.
    block_command: str
    release_command: str
    # Whether an interrupted installation has left a unit blocked.
    is_interrupted: bool
    needs_more_tasks: bool
    is_needed: bool = False
    is_for_sentinel: bool = False


@dataclass(frozen=True)
class Outcome:
    """The few fields of ConfigResult and SentinelResult that every host reads from all other hosts."""

    changed: bool = False
    pending: list[str] = field(default_factory=list)
    phases: list[str] = field(default_factory=list)
    start_failed: bool = False
    awaits_replicas: bool = False
    is_synchronized: bool = False
    available: bool = False
    role: str | None = None


class RedisHost(Model):
    """The state that a host's Redis instance and Sentinel share: validation results, packages and certificates."""

    @cached_property
    def spec(self) -> Host:
        return Host(self.variables)

    @cached_property
    def check(self) -> CheckResult:
        """The result of the inventory validation (redis_check) that ran before any host was contacted."""
        return self.results.require(Register.REDIS_CHECK, CheckResult)

    @cached_property
    def plan(self) -> CheckResult:
        """The result of comparing the inventory with the hosts' current state (redis_check), or `check` until then."""
        result = self.results.get(Register.REDIS_PLAN, CheckResult)
        return result if result and result.id == self.check.id else self.check

    @property
    def flavor(self) -> flavors.Flavor:
        return self.spec.flavor

    @property
    def config_directory(self) -> FileTemplate:
        # CONFIG REWRITE, which every failover runs, creates a temporary file here. These are the package's permissions.
        return build_file_spec(self.flavor.config_directory, "2770", self.flavor.name)

    @property
    def selected(self) -> Selection:
        return self.plan.selected

    @property
    def deployments(self) -> Deployments:
        """All Redis deployments by name, each with the TLS settings that this playbook run applies.

        Enabling or disabling TLS takes several runs, so these settings may not match redis_tls yet.
        """
        return self.plan.deployments

    @cached_property
    def observed(self) -> RedisObservation:
        """The inspection of this host. It is empty until that task has run."""
        return self.results.get(Register.REDIS_OBSERVED, RedisObservation) or RedisObservation(Facts())

    @property
    def has_instance(self) -> bool:
        return self.host in self.check.instances

    @property
    def manages_instance(self) -> bool:
        """Whether this run may change this host's instance. An operation may concern only the host's Sentinel."""
        return self.has_instance and (not self.check.scope or self.host in self.check.scope.instances)

    @property
    def manages_sentinel(self) -> bool:
        return self.has_sentinel and (not self.check.scope or self.host in self.check.scope.sentinels)

    @property
    def has_sentinel(self) -> bool:
        return self.host in self.check.sentinels

    @property
    def machine(self) -> MachineSettings:
        return self.check.machines[self.host]

    @property
    def is_monitored(self) -> bool:
        return self.inventory.is_monitored

    @property
    def failed_hosts(self) -> list[str]:
        """The hosts that failed during this run. A host that was unreachable from the start does not count."""
        others = {*self["ansible_play_hosts"], *self.selected.unreachable}
        return [name for name in self["ansible_play_hosts_all"] if name not in others and not self.is_unreachable(name)]

    def is_unreachable(self, host: str) -> bool:
        """Whether an operation continues without this host, because operations/reach.yml could not connect to it."""
        return host not in self._playing and self.results.is_unreachable(Register.REDIS_REACHED, host)

    @cached_property
    def _playing(self) -> set[str]:
        return {*self["ansible_play_hosts"]}

    def select_deployments(self, hosts: Iterable[str]) -> set[str]:
        """Return the names of the deployments that have an instance among these hosts."""
        hosts = set(hosts)
        members = self.check.members if hosts else {}
        return {name for name, each in members.items() if not hosts.isdisjoint(each.instances)}

    def select_hosts_on_machine(self, hosts: Iterable[str]) -> list[str]:
        """Return the inventory hosts among `hosts` that are on this host's machine."""
        return [name for name in hosts if self.inventory.get_ssh_address_and_port(name) == self.spec.machine]

    def get_sentinel_passwords(self, deployment: Deployment | None) -> list[str]:
        """Return [password of cistern-admin, password of default] for a deployment's Sentinels, or [] without any."""
        if not deployment or not deployment.sentinels:
            return []
        return users.list_sentinel_passwords(self.inventory, deployment, self.deployments.values())

    def collect_outcomes(self, register: Register) -> dict[str, Outcome]:
        """Return the results of redis_config or redis_sentinel by host, including those of failed hosts."""
        hosts = self["ansible_play_hosts_all"]
        return {host: each for host in hosts if (each := self.results.get_even_if_failed(register, Outcome, host))}

    @cached_property
    def configured(self) -> dict[str, Outcome]:
        return self.collect_outcomes(Register.REDIS_CONFIGURED)

    @property
    def has_rolling_restart_policy(self) -> bool:
        return self.spec.restart_policy == "rolling"

    @property
    def changed_deployments(self) -> set[str]:
        """The deployments in which this run has changed an instance or will restart one."""
        return self.select_deployments(
            host
            for host, outcome in self.configured.items()
            if outcome.changed or (self.has_rolling_restart_policy and outcome.pending)
        )

    # Certificates

    def list_certificate_names(self, bind: Iterable[str]) -> list[str]:
        bound = [address for each in bind if (address := each.removeprefix("-")) not in WILDCARD_ADDRESSES]
        local = ["127.0.0.1", "::1", "localhost"]
        own = [self.spec.address, self.spec.given_address]
        return signing.deduplicate_names([*own, *bound, *local, *self.spec.certificate_names])

    def describe_certificate_authority(self, deployment: str, host: str) -> NamedAuthority:
        """Return a deployment's certificate authority (CA), from the variables of one of its instances."""
        authority = Instance(self.inventory[host]).authority
        return signing.name_authority(authority, f"CA of the Redis deployment {deployment}")

    def read_signed_certificate(self, state: CertificateState) -> str:
        """Return the certificate that this run has signed for a server. Unless it needs one, it is another server's."""
        return signing.read_signed_certificate(self.results) if state.renewal else ""

    def plan_certificate_issuance(
        self,
        state: CertificateState,
        deployments: Iterable[Deployment],
        authority: NamedAuthority,
        server: Certificate,
        issues_client: bool = True,
    ) -> CertificateTasks:
        days, client = self.spec.certificate_days, server.client if issues_client and state.client_renewal else None
        return CertificateTasks(
            # A server that does not respond may be rejecting connections because it trusts the wrong CAs.
            is_needed=bool(state.renewal or client or not state.is_bundle_current),
            reason=strip_code(state.renewal or (client and state.client_renewal) or ""),
            authority=authority,
            trust_files=[
                file
                for each in deployments
                for file in certificates.list_ca_bundle_and_tls_endpoint_files(each, authority)
            ],
            server=SigningRequest(server.key, server.names, self.flavor.name, self.host[:64], days)
            if state.renewal
            else None,
            client=SigningRequest(client.key, [], "root", f"programs of {self.host}"[:64], days, client.certificate)
            if client
            else None,
            is_external=server.issued,
        )

    # Packages

    @property
    def repository(self) -> repositories.Repository | None:
        return self.spec.repository

    @property
    def key_url(self) -> str:
        return self.repository.key if self.repository and repositories.is_url(self.repository.key) else ""

    def describe_source(self, release: str) -> Source | None:
        """Return the APT source of the repository. `release` is the default suite."""
        if not (repository := self.repository):
            return None
        components = repository.components
        return Source(
            name="redis",
            uri=repository.uri,
            suite=repository.suite or release,
            components=components.split() if isinstance(components, str) else components,
            key_path=APT_KEY,
            key=repository.key,
            key_url=self.key_url,
            fingerprints=repository.fingerprints,
            variable=repository.variable,
        )

    @property
    def apt_files(self) -> list[FileTemplate]:
        """The APT preferences, and the removal of an unused repository. apt_candidates supplies a used one's files."""
        pin = build_file_spec(
            "/etc/apt/preferences.d/cistern-redis.pref",
            template="etc/apt/preferences.d/redis.pref.j2",
            absent=self.spec.version == "" and not self.repository,
        )
        unused = () if self.repository else (APT_SOURCES, APT_KEY)
        return [pin, *(build_file_spec(path, absent=True) for path in unused)]

    @property
    def files_to_inspect(self) -> list[FileTemplate]:
        if not self.repository:
            return self.apt_files
        key = build_file_spec(APT_KEY, source="" if self.key_url else self.repository.key)
        # The action observe formats this file, because it depends on the host's release and its other sources.
        return [*self.apt_files, key, build_file_spec(APT_SOURCES, vars={"repository": self.describe_source("")})]

    @property
    def upgrade_exclusion_files(self) -> list[FileTemplate]:
        """The files that exclude Redis from unattended upgrades and from restarts by needrestart."""
        path = "etc/apt/apt.conf.d/60cistern-redis"
        return [
            build_file_spec(f"/{path}", template=f"{path}.j2", absent=self.spec.unattended_upgrades),
            build_needrestart_exclusion("redis", f"{self.flavor.name}-", "cistern-redis-backup"),
        ]

    @property
    def common_package_names(self) -> list[str]:
        # The servers' packages have logrotate rules, but do not depend on logrotate. The doctor runs ss from iproute2.
        names = [f"{self.flavor.name}-tools", "python3-redis", "logrotate", "iproute2"]
        return [*names, "ca-certificates"] if self.repository else names

    def describe_required_packages(self, names: list[str]) -> packages.PackageRequirements:
        return packages.PackageRequirements(names, self.spec.version, self.spec.package_hold)

    def plan_package_installation(self, names: list[str], observed: RedisObservation) -> PackageTasks:
        facts = observed.facts
        server = self.flavor.server
        source = self.describe_source(facts.release)
        missing = packages.list_packages_to_install(names, facts.packages, self.spec.version)
        wrongly_held = packages.find_apt_hold_mismatches(facts.packages, self.spec.package_hold)
        if missing and self.spec.package_hold:
            # An installation also releases the held packages that it upgrades.
            wrongly_held = [
                name for name in dict.fromkeys([*facts.packages, *missing]) if name.startswith(PACKAGE_PREFIXES)
            ]
        is_pinned = self.spec.version != ""
        checks_version = is_pinned and not self["ansible_check_mode"]
        # A pinned version is checked before it is held, and check mode may skip the installation.
        holds_on_install = bool(missing) and self.spec.package_hold and not (is_pinned or self["ansible_check_mode"])
        held_on_install, wrongly_held = (wrongly_held, []) if holds_on_install else ([], wrongly_held)
        warns_of_versions = self["ansible_check_mode"] and facts.versions_unknown_reason != ""
        prefix = f"{self.flavor.name}-"
        is_held = any(each.hold for name, each in facts.packages.items() if name.startswith(prefix))
        servers = (server, self.flavor.sentinel)
        needs_version = is_pinned and any(name.startswith(prefix) for name in missing)
        new = [name for name in servers if name in missing and name not in facts.packages]
        is_interrupted = any(installation.format_drop_in_path(name) in facts.programs for name in servers)
        return PackageTasks(
            missing=missing,
            held_on_install=held_on_install,
            wrongly_held=wrongly_held,
            released_prefix=prefix if is_held and any(name.startswith(prefix) for name in missing) else "",
            checks_version=checks_version,
            installed_version=facts.packages[server].version if server in facts.packages else "nothing",
            unknown_reason=facts.versions_unknown_reason,
            has_current_lists=facts.versions_unknown_reason == "" and not source,
            source=source,
            wanted=[WantedPackage(server, server, self.spec.version)] if needs_version else [],
            files=self.apt_files,
            sources_file=APT_SOURCES,
            changes_repository=bool(observed.differing_files),
            block_command=installation.format_block_command(new),
            release_command=installation.format_release_command(servers),
            is_interrupted=is_interrupted,
            needs_more_tasks=bool(warns_of_versions or checks_version or wrongly_held or is_interrupted),
        )
