#!/usr/bin/python
"""Update Cistern's keys in an application's .env file."""

from dataclasses import dataclass, field
from typing import Annotated

from ..module_utils.app_env import host, leftovers, logins, plan
from ..module_utils.app_env.spec import EnvSpec, Login
from ..module_utils.host import files, fs, packages, privileges
from ..module_utils.host.errors import Refused
from ..module_utils.host.findings import Finding, format_all
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.host.records import NOT_SECRET
from ..module_utils.redis import login_trial

DOCUMENTATION = r"""
module: env_file
short_description: Update Cistern's keys in an application's .env file
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Sets the given keys, removes the other keys that it added earlier, and keeps all other lines. Also writes O(files).
  - Copies a file to C(PATH.before-cistern) before it replaces anything that it did not write.
author: Cistern (@cistern)
version_added: 1.0.0
extends_documentation_fragment: [cistern.core.file, cistern.core.confirm]
options:
  path: {description: Path of the .env file., type: path, required: true}
  assignments: {description: The C(KEY=value) lines., type: str, required: true}
  owner: {description: "The owner. By default, an existing file keeps its owner.", type: str, default: ''}
  group: {description: "The group. By default, an existing file keeps its group.", type: str, default: ''}
  notes: {description: Comments for the top of the file., type: list, elements: str, default: []}
  omitted: {description: Omitted keys that contain a password., type: list, elements: str, default: []}
  has_client_key: {description: Whether the application has a TLS client key., type: bool, default: false}
  client_key: {description: Path of that key., type: str, default: ''}
  host: {description: The inventory host., type: str, default: ''}
  records: {description: Directory with a record of each written path., type: str, default: ''}
  restarts: {description: Whether the role restarts the application after a change., type: bool, default: false}
  has_new_certificate: {description: Whether this run has renewed the client certificate., type: bool, default: false}
  undeclared_proxies: {description: "Proxies to report, as service and unit file.", type: dict, default: {}}
  frozen: {description: Keys that keep the value that they have in the file., type: list, elements: str, default: []}
  protected_urls:
    description: Keys whose URL must keep the database that the operator chose, unless O(confirm) has O(host).
    type: list
    elements: str
    default: []
  database_login:
    description: The login in the database URLs, and C(migration_files) like the files of M(cistern.core.systemd_units).
    type: dict
  logins:
    description: The logins that must work before they are written.
    type: list
    elements: dict
    default: []
    suboptions:
      service: {description: "The deployment or database, for messages.", type: str, required: true}
      playbooks: {description: "The playbooks that apply a login to it, for messages.", type: str, required: true}
      user: {description: The user., type: str, required: true}
      keys: {description: The keys that contain the password., type: list, elements: str, required: true}
      path: {description: "The file with these keys, if it is not O(path).", type: str, default: ''}
      is_accepted: {description: "Whether the database accepted the login, if it responded.", type: bool}
      password: {description: The Redis password., type: str, default: ''}
      endpoints: {description: The Redis servers to try., type: list, elements: str, default: []}
      ca: {description: Their CAs in PEM format., type: str, default: ''}
      certificate: {description: Paths of a client certificate and its key., type: list, elements: str, default: []}
  validate_only: {description: Whether to only check that the update would be accepted., type: bool, default: false}
  libraries: {description: "Python libraries to look for, as import name and APT package.", type: dict, default: {}}
"""
EXAMPLES = r"""
- name: Set one key
  cistern.core.env_file:
    path: /srv/app/.env
    assignments: CACHE_ENABLED=true
    files: []
"""
RETURN = r"""
missing_packages: {description: The packages of O(libraries) that APT should install., type: list, returned: success}
needs_restart: {description: Whether a file that the application reads has changed., type: bool, returned: success}
own_logins: {description: The keys of O(omitted) that the operator sets in the file., type: list, returned: success}
restart_marker: {description: "The file to delete after a pending restart, or empty.", type: str, returned: success}
steps: {description: "The changes that were made, or would be in check mode.", type: list, returned: success}
"""


@dataclass(frozen=True)
class Options(EnvSpec):
    client_key: Annotated[str, NOT_SECRET] = ""
    records: str = ""
    restarts: bool = False
    has_new_certificate: bool = False
    undeclared_proxies: dict[str, str] = field(default_factory=dict)
    libraries: dict[str, str] = field(default_factory=dict)
    validate_only: bool = False


OPTIONS = Options


def _test(login: Login) -> "bool | None":
    if not login.endpoints:
        return login.is_accepted
    # Check mode issues no client certificate.
    if not all(map(fs.exists, login.certificate)):
        return True
    return login_trial.try_login(login.endpoints, login.user, login.password, login.ca, login.certificate)


def main() -> None:
    module = AnsibleModule(OPTIONS, needs_root=False, supports_check_mode=True)
    spec = module.options
    try:
        state = host.observe(spec)
        changes = plan.plan_changes(spec, state)
        if not all(map(host.is_writable_without_root, changes.writes)):
            module.require_root()
        if spec.validate_only:
            module.exit_json(changed=False)
        logins.require_working_logins(spec, state, changes, _test)
        for file in changes.writes:
            host.require_owner(file, module.check_mode)
            if text := files.explain_inaccessible_parent(file.path, file.owner):
                remedy = "Grant access (chmod o+x), or choose another path."
                raise Refused(Finding("FILE_DIRECTORY_INACCESSIBLE", f"Nothing was written: {text}", remedy))
        # Files with an owner of their own are in Cistern's directories, where a server may also use them.
        paths = [*filter(None, [spec.path, spec.client_key]), *(file.path for file in spec.files if not file.owner)]
        paths += [file.path for file in spec.migration_files]
        records = leftovers.plan_records(spec.records, spec.host, paths)
        marker = leftovers.describe_restart_marker(spec.records, spec.host) if spec.restarts else None
        if marker and (changes.needs_restart or spec.has_new_certificate):
            records.append(marker)
        remaining = [
            *leftovers.find_former_files(spec.records, spec.host, paths),
            *leftovers.find_undeclared_proxies(spec.undeclared_proxies),
        ]
        if (changes.writes or records) and not module.check_mode:
            module.begin_changes()
            for record in records:
                files.write_managed_file(record)
            host.apply(changes, state)
    except Refused as error:
        module.fail_json(error)
    except (OSError, KeyError) as error:
        if isinstance(error, PermissionError):
            module.require_root()
        module.fail_json(Finding("FILE_WRITE_FAILED", f"{spec.path} cannot be updated: {error}"))
    for warning in format_all(changes.warnings + remaining):
        module.warn(warning)
    module.exit_json(
        changed=bool(changes.writes),
        needs_restart=changes.needs_restart,
        steps=format_all(changes.steps),
        diff=changes.diff,
        restart_marker=marker.path if marker and fs.exists(marker.path) else "",
        own_logins=changes.own_logins,
        missing_packages=[] if privileges.is_root_missing() else packages.find_missing_library_packages(spec.libraries),
    )


if __name__ == "__main__":
    run_main(main)
