"""What the checks in roles/verify/checks expect of one inventory host. No record shows a password in its repr."""

from __future__ import annotations

from dataclasses import dataclass, field


@dataclass(frozen=True)
class Login:
    """An ACL user of Redis. An empty `user` is the default user."""

    user: str
    password: str = field(repr=False)

    def __str__(self) -> str:
        return self.user or "default"


@dataclass(frozen=True)
class Server:
    """A Redis instance or a Sentinel."""

    name: str
    # redis-cli or valkey-cli, with the options that connect to the server from its own host.
    client: list[str]
    # None for a Sentinel with anonymous discovery.
    login: Login | None
    # The enabled entries of redis_users. A user with a previous password has two.
    users: list[Login] = field(default_factory=list)
    # The names of all its ACL users, including Cistern's own. Empty for a Sentinel.
    user_names: list[str] = field(default_factory=list)

    def __str__(self) -> str:
        return self.name


@dataclass(frozen=True)
class Component:
    """A part of the host, such as Redis or its backup jobs, as the inspection of its role has found it."""

    name: str
    # How it differs from the inventory, without secrets. Empty if it matches.
    differences: list[str]
    # Its health problems, or None if the inspection did not check its health.
    problems: list[str] | None = None

    def __str__(self) -> str:
        return self.name


@dataclass(frozen=True)
class Target:
    # The systemd units that must run and start at boot.
    units: list[str]
    instance: Server | None
    sentinel: Server | None
    components: list[Component]
