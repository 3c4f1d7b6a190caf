"""Types for the desired state (Want), the observed state (Have) and the steps of a Redis instance."""

from __future__ import annotations

import typing

from ...host.certificate import Certificate
from ...host.contract import FoundFile, UnitState, WantedFile
from ...host.safety import Risk
from ..cluster.state import NodeView
from ..data_files import DataFiles
from ..topology import Decision, Deployment, NodeState, User, View

# Values as CONFIG GET reports them, plus each managed user's normalized rules under the key "user NAME".
Settings = dict[str, typing.Any]


class Want(typing.TypedDict):
    # inventory names, and those among them that the operator has confirmed
    host: str
    deployment_name: str
    confirm: list[str]
    unit: str
    conf: WantedFile
    files: list[WantedFile]
    kernel: dict[str, typing.Any]
    addresses: list[str]
    port: int
    password: str
    # directives that require a restart: {release series: list}, or during planning the list for the current version
    immutable: typing.Any
    # {alias: directive}
    aliases: dict[str, str]
    # lines of `conf` that included files may override
    baseline: list[str]
    # reasons why redis_conf_template was refused
    template_errors: list[str]
    users: list[User]
    # names of the users to remove, or redis_users.ALL
    remove_users: list[str]
    deployment: Deployment
    # empty without TLS
    certificate: Certificate | None
    sentinel_passwords: list[str]
    # whether the user `default` is enabled
    default_user: bool
    # whether this run has enabled it again
    default_returns: bool
    phase: str
    restart: bool
    force_restart: bool
    timeout: int
    hosts_in_play: list[str]


class Have(typing.TypedDict):
    files: dict[str, FoundFile | None]
    unit: UnitState
    kernel: dict[str, str]
    container: bool
    # the installed version and the running version
    version: str
    running_version: str | None
    # the settings of the new redis.conf, of the existing one, and of the running server
    wanted: Settings
    on_disk: Settings | None
    running: Settings | None
    # the changed directives that CONFIG SET cannot change, according to the installed server
    immutable: list[str]
    # the settings that apply to the existing data: those of the running server, or those that load its files
    current: Settings
    # whether an empty, running server would move to data files that contain keys
    destination_has_data: bool
    # memory that counts towards maxmemory
    memory_bytes: int
    clients: int
    # None unless the server is a running primary
    online_replicas: int | None
    keys: int
    databases: list[int]
    # whether there is data on disk
    stored: bool
    # None until Redis is installed
    data: DataFiles | None
    # see compare_data_files_with_last_shutdown() in start_guard/state.py
    data_origin: str
    passwords: list[str | None]
    descriptors: int
    # the INFO persistence status fields that report a failure
    unsaved: dict[str, str]
    # the primary in redis.conf; "" for a primary, None if Cistern did not write the file
    replicaof: str | None
    # the state of this instance, the states of all members, and the resulting primary
    state: NodeState | None
    seen: View | None
    decision: Decision | None
    # this node's view, in cluster mode
    node: NodeView | None
    no_password: list[str]
    acl_file: str
    acl_default: dict | None
    # whether the ACL file has a password for `default` that the running server no longer accepts
    forgotten: bool
    # whether the running server accepts a second password for `default`, for example after a reverted rotation
    former: bool
    # whether the managed users in the ACL file are up to date; relevant only until a server uses the file
    acl_users: bool
    wrong_default: bool
    # whether `default` is enabled on the running server and, if it is to be disabled, the addresses of its clients
    default_on: bool
    by_default: list[str]
    # addresses of clients that still connect without TLS although the server offers it
    plain: list[str]
    risks: list[str]
    # why the server certificate and the local services' client certificate must be issued, or ""
    certificate: str
    client_certificate: str
    # whether the certificate or the CAs have changed since the server loaded them
    unread: bool
    # addresses at which the server accepts commands without a password
    open: list[str]
    # risks of the plan that the operator has confirmed; set by the guard
    confirmed: list[Risk]


class _Do(typing.TypedDict):
    do: str


class Step(_Do, total=False):
    path: str
    unit: str
    name: str
    to: str
    of: str
    # the old and new value: {directive: value}, a kernel setting, or a primary
    have: typing.Any
    want: typing.Any
    why: list[str]
    # for a file: the modification time to preserve, and overrides for these directives
    modified: float
    replicaof: str
    appendonly: str
    carry: bool
