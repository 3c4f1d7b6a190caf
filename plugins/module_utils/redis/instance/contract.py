"""What is wanted of an instance, what there is, and what is done about it."""

from __future__ import annotations

import typing

from ansible_collections.cistern.core.plugins.module_utils.host.certificate import Certificate
from ansible_collections.cistern.core.plugins.module_utils.host.contract import FoundFile, UnitState, WantedFile
from ansible_collections.cistern.core.plugins.module_utils.host.safety import Risk
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.contract import NodeView
from ansible_collections.cistern.core.plugins.module_utils.redis.contract import Deployment, NodeState, User, View
from ansible_collections.cistern.core.plugins.module_utils.redis.data_files import DataFiles
from ansible_collections.cistern.core.plugins.module_utils.redis.topology import Decision

# Values as CONFIG GET has them. Local users stand among them under "user NAME", with what the server makes of their
# rules.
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
    # directives that a version cannot change while it runs: of each series, and of the one at hand where it is planned
    immutable: typing.Any
    # {other name: name}
    aliases: dict[str, str]
    # lines of `conf` that included files may override
    baseline: list[str]
    # reasons why redis_conf_template was refused
    template_errors: list[str]
    users: list[User]
    # names of those that go, or redis_users.ALL
    former_users: list[str]
    deployment: Deployment
    # empty where the server speaks no TLS
    certificate: Certificate | None
    sentinel_password: str
    # whether anybody may log in as `default`
    default_user: bool
    # whether this run has let it in again
    default_returns: bool
    phase: str
    restart: bool
    force_restart: bool
    patience: int
    playing: list[str]


class Have(typing.TypedDict):
    files: dict[str, FoundFile | None]
    unit: UnitState
    kernel: dict[str, str]
    container: bool
    # of the installed program, and of the one that runs
    version: str
    running_version: str | None
    # what redis.conf will mean, what the one on disk means, what runs
    wanted: Settings
    on_disk: Settings | None
    running: Settings | None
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
    # see find_origin() in start_guard/state.py
    data_origin: str
    passwords: list[str | None]
    descriptors: int
    # what the server says of the last time that it wrote its data
    unsaved: dict[str, str]
    # whom the file makes it a replica of; '' for a primary, None where the file is not ours
    replicaof: str | None
    # its own part in the deployment, and what all of that is
    state: NodeState | None
    seen: View | None
    decision: Decision | None
    # what it says of its cluster, where it is a node of one
    node: NodeView | None
    no_password: list[str]
    acl_file: str
    acl_default: dict | None
    # whether the file lets `default` in by a password that the running server knows no more
    forgotten: bool
    # whether the running server lets `default` in by another password, too, as in a rotation that was taken back
    former: bool
    # whether the file has the users that a run decides about as they should be; it counts where no server reads it yet
    acl_users: bool
    wrong_default: bool
    # whether the running server lets `default` in; and from where such clients are connected, where that is to end
    default_on: bool
    by_default: list[str]
    # from where clients are connected without TLS, beside which the server speaks it
    plain: list[str]
    risks: list[str]
    # why a certificate is due, or ''; the same of the one that programs of the machine show
    certificate: str
    client_certificate: str
    # whether there is another certificate, or are other CAs, than the running server has read
    unread: bool
    # addresses at which it answers without a password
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
    # values of settings by name, or one of the kernel or of the deployment
    have: typing.Any
    want: typing.Any
    why: list[str]
    # of a file: the time that it keeps, and lines that are not as they are wanted yet
    modified: float
    replicaof: str
    appendonly: str
    carry: bool
