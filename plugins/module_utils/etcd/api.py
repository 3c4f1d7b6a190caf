"""Query and change the members of an etcd cluster through its gRPC gateway, which Patroni also uses.

The endpoints are documented at https://etcd.io/docs/v3.5/dev-guide/api_grpc_gateway/. The records for its responses
have etcd's field names.
"""

from __future__ import annotations

import contextlib
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Literal, TypeVar

from ..host import records
from ..host.certificate import Certificate
from ..host.findings import Finding
from .spec import EtcdSpec, Peer
from .state import Member

QUERY_SECONDS, CHANGE_SECONDS = 3, 15

T = TypeVar("T")


class ApiError(RuntimeError):
    """The member is unreachable or rejected the request."""


@dataclass(frozen=True)
class _Health:
    health: str = ""


@dataclass(frozen=True)
class _MemberList:
    members: list[object] = field(default_factory=list)


@dataclass(frozen=True)
class _ListedMember:
    ID: str
    peerURLs: list[str]
    # A member that has never started has neither of these.
    name: str = ""
    clientURLs: list[str] = field(default_factory=list)


def send_request(tls: Certificate, url: str, path: str, body: object = None, seconds: float = QUERY_SECONDS) -> object:
    """Send a GET request, or a POST request with `body`, and return the decoded response. Raises ApiError."""
    # Imported late, because only etcd members need them.
    import http.client
    import ssl

    try:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.load_verify_locations(tls.ca)
        context.load_cert_chain(tls.certificate, tls.key)
        connection = http.client.HTTPSConnection(url.removeprefix("https://"), timeout=seconds, context=context)
        with contextlib.closing(connection):
            connection.request("GET" if body is None else "POST", path, None if body is None else json.dumps(body))
            response = connection.getresponse()
            status, text = response.status, response.read().decode(errors="replace")
        if status == http.client.OK:
            return json.loads(text)
    except (OSError, ValueError, http.client.HTTPException) as error:
        raise ApiError(Finding("ETCD_REQUEST_FAILED", f"{url}{path}: {error}")) from error
    raise ApiError(Finding("ETCD_REQUEST_FAILED", f"{url}{path} returned {status}: {text[:300]}"))


def _load(record_type: type[T], response: object) -> T:
    try:
        return records.load(record_type, response, ignore_unknown=True)
    except records.InvalidRecord as error:
        raise ApiError(Finding("ETCD_REQUEST_FAILED", f"etcd returned an unexpected response: {error}")) from error


def is_healthy(tls: Certificate, url: str) -> bool:
    """Whether the member at `url` is part of a quorum and has no alarm."""
    try:
        return _load(_Health, send_request(tls, url, "/health")).health == "true"
    except ApiError:
        return False


def list_members(tls: Certificate, peers: Sequence[Peer]) -> list[Member]:
    """Return the cluster's members, or [] without a quorum. Uses only the paths in `tls`."""
    from concurrent.futures import ThreadPoolExecutor

    urls = {peer.peer_url: peer.client_url for peer in peers}
    with ThreadPoolExecutor(len(urls)) as pool:
        health = dict(zip(urls.values(), pool.map(lambda url: is_healthy(tls, url), urls.values())))
    listed: list[_ListedMember] = []
    for url in [url for url in health if health[url]]:
        with contextlib.suppress(ApiError):
            listed = listed or _read_member_list(tls, url)
    members = []
    for each in listed:
        url = urls.get(each.peerURLs[0]) or "".join(each.clientURLs[:1])
        is_up = health[url] if url in health else bool(url) and is_healthy(tls, url)
        members.append(Member(each.ID, each.name or f"{int(each.ID):x}", each.peerURLs[0], url, is_up))
    return members


def _read_member_list(tls: Certificate, url: str) -> list[_ListedMember]:
    response = _load(_MemberList, send_request(tls, url, "/v3/cluster/member/list", {}))
    return [_load(_ListedMember, each) for each in response.members]


def change_members(
    spec: EtcdSpec, members: Sequence[Member], operation: Literal["add", "remove"], body: Mapping[str, object]
) -> None:
    """Add or remove an etcd member, through a healthy member that is in the inventory. Raises ApiError."""
    own = {peer.client_url for peer in spec.members}
    urls = [member.client_url for member in members if member.is_healthy and member.client_url in own]
    if not urls:
        raise ApiError(Finding("ETCD_NO_QUORUM", "no etcd member is healthy"))
    send_request(spec.tls, urls[0], f"/v3/cluster/member/{operation}", body, CHANGE_SECONDS)
