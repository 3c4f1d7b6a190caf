"""The desired and the observed state of an application's .env file."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Annotated

from ..host.files import File, FileState
from ..host.records import NOT_SECRET, FilePath, Secret

# Spellings of "$", "`" and "" in double quotes that python-dotenv and the shell both understand. A shell expands the
# two characters, and python-dotenv has no escape for them. So they are defaults of a variable that is never set. Only a
# shell reads the first half of the backtick's spelling, and only python-dotenv reads the second.
UNSET = "CISTERN_UNSET"
SPELLINGS = {"$": f"${{{UNSET}:-$}}", "`": f"${{{UNSET}-\\`}}${{{UNSET}+`:-`}}", "": f"${{{UNSET}:-}}"}
# Every file that Cistern writes next to the .env file contains this text.
MARKER = "Written by Cistern"


@dataclass(frozen=True)
class DatabaseLogin:
    # The keys with a database URL.
    keys: Annotated[list[str], NOT_SECRET]
    # The two roles of the database's owner, and those of the data login.
    owner_roles: list[str]
    data_roles: list[str]
    # Whether the inventory selects no login, so that the URLs have the data login.
    is_default: bool
    # Whether the cluster is known to lack the login in the URLs.
    is_missing: bool
    # The file with the owner's URLs, last, and the CA certificate that they refer to. The application reads neither.
    migration_files: list[File]
    # {login: what it lacks, compared with the owner}. None if the database could not be read.
    limits: dict[str, list[str]] | None = None


@dataclass(frozen=True)
class Login:
    """A login in the file, and how to find out whether it works."""

    # For messages: the deployment or database, and the playbooks that apply a login to it.
    service: str
    playbooks: str
    user: str
    keys: Annotated[list[str], NOT_SECRET]
    # "" for the .env file.
    path: str = ""
    # For the database, which has been queried already. None if it did not respond.
    is_accepted: bool | None = None
    # For Redis: the servers to try, their CAs in PEM format, and the paths of a client certificate and its key.
    password: Secret = field(default="", repr=False)
    endpoints: list[str] = field(default_factory=list)
    ca: str = ""
    certificate: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class EnvSpec:
    path: FilePath
    # KEY=value lines.
    assignments: Secret = field(repr=False)
    # The files that the keys refer to. An empty owner or group is that of the .env file.
    files: list[File]
    # "" keeps that of an existing file, and is root for a new one.
    owner: str = ""
    group: str = ""
    # Comments for the operator.
    notes: list[str] = field(default_factory=list)
    # The generated keys with a password that the operator has set to null.
    omitted: list[str] = field(default_factory=list)
    # Whether the application gets a TLS client key, which belongs to `owner` or else to root.
    has_client_key: bool = False
    # The keys that keep the value that they have in the file.
    frozen: list[str] = field(default_factory=list)
    # The keys whose URL must keep the database that the operator has chosen, unless `confirm` has the `host`.
    protected_urls: list[str] = field(default_factory=list)
    database_login: DatabaseLogin | None = None
    logins: list[Login] = field(default_factory=list)
    host: str = ""
    confirm: list[str] = field(default_factory=list)

    @property
    def migration_files(self) -> list[File]:
        return self.database_login.migration_files if self.database_login else []


@dataclass(frozen=True)
class EnvState:
    # The path of the .env file without links.
    path: str
    # By path, including the .env file. None if a file is missing.
    files: dict[str, FileState | None] = field(repr=False)
    # {path: an unused path for a copy}
    copies: dict[str, str]
    # Whether the future owner cannot read the .env file, but could have renamed another file to its name.
    may_be_planted: bool
