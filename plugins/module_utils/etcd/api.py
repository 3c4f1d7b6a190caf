"""Query and change the members of an etcd cluster through its gRPC gateway, which Patroni also uses.

The endpoints are documented at https://etcd.io/docs/v3.5/dev-guide/api_grpc_gateway/.
"""

from __future__ import annotations

import contextlib
import json

from ..host.findings import Finding

QUERY_SECONDS, CHANGE_SECONDS = 3, 15


class ApiError(RuntimeError):
    """The member is unreachable or rejected the request."""


def send_request(tls, url, path, body=None, seconds=QUERY_SECONDS) -> dict:
    """Send a GET request, or a POST request with `body`, and return the decoded response. Raises ApiError."""
    # Imported late, because only etcd members need them.
    import http.client
    import ssl

    try:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.load_verify_locations(tls["ca"])
        context.load_cert_chain(tls["certificate"], tls["key"])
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


def is_healthy(tls, url) -> bool:
    """Whether the member at `url` is part of a quorum and has no alarm."""
    try:
        return send_request(tls, url, "/health").get("health") == "true"
    except ApiError:
        return False


def list_members(want) -> list[dict]:
    """Return the cluster's members as [{id, name, peer_url, client_url, is_healthy}], or [] without a quorum.

    A member that has never started has no name, so its hexadecimal ID is used.
    """
    from concurrent.futures import ThreadPoolExecutor

    tls, urls = want["tls"], {each["peer_url"]: each["client_url"] for each in want["members"]}
    with ThreadPoolExecutor(len(urls)) as pool:
        health = dict(zip(urls.values(), pool.map(lambda url: is_healthy(tls, url), urls.values())))
    listed: list = []
    for url in [url for url in health if health[url]]:
        with contextlib.suppress(ApiError):
            listed = listed or send_request(tls, url, "/v3/cluster/member/list", {})["members"]
    members = []
    for each in listed:
        peer_url = each["peerURLs"][0]
        url = urls.get(peer_url) or "".join(each.get("clientURLs", [])[:1])
        members.append(
            {
                "id": each["ID"],
                "name": each.get("name") or f"{int(each['ID']):x}",
                "peer_url": peer_url,
                "client_url": url,
                "is_healthy": health[url] if url in health else bool(url) and is_healthy(tls, url),
            }
        )
    return members


def change_members(want, members, operation, body):
    """Add or remove an etcd member (`operation` is "add" or "remove"). Raises ApiError.

    The request is sent to a healthy member that is in the inventory.
    """
    own = {each["client_url"] for each in want["members"]}
    urls = [each["client_url"] for each in members if each["is_healthy"] and each["client_url"] in own]
    if not urls:
        raise ApiError(Finding("ETCD_NO_QUORUM", "no etcd member is healthy"))
    send_request(want["tls"], urls[0], f"/v3/cluster/member/{operation}", body, CHANGE_SECONDS)
