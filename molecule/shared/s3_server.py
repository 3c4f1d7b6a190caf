"""An S3 server for the scenarios: moto, which keeps objects in memory, behind a check of each request's signature.

Usage: s3_server.py FILE    where FILE has {"bucket": name, "keys": {access key: secret}}
"""

import hashlib
import hmac
import json
import re
import sys
from collections.abc import Iterable, Mapping
from pathlib import Path
from wsgiref.types import StartResponse, WSGIEnvironment

from moto.moto_server.werkzeug_app import DomainDispatcherApplication, create_backend_app
from werkzeug import Client, Request, Response, run_simple

AUTHORIZATION = re.compile(r"AWS4-HMAC-SHA256 Credential=([^/]+)/([^,]+), ?SignedHeaders=([^,]+), ?Signature=(\w+)")
# As documented for Amazon S3.
MESSAGES = {
    "AccessDenied": "Access Denied",
    "InvalidAccessKeyId": "The AWS Access Key Id you provided does not exist in our records.",
    "SignatureDoesNotMatch": "The request signature we calculated does not match the signature you provided.",
}


def find_error(request: Request, keys: Mapping[str, str]) -> str:
    """Return S3's error code for a request without a valid Signature Version 4, or ""."""
    if not (found := AUTHORIZATION.fullmatch(request.headers.get("Authorization", ""))):
        return "AccessDenied"
    key, scope, signed, signature = found.groups()
    if key not in keys:
        return "InvalidAccessKeyId"
    path, _mark, query = request.environ["RAW_URI"].partition("?")
    pairs = sorted(pair.partition("=")[::2] for pair in query.split("&") if pair)
    headers = "".join(f"{name}:{request.headers.get(name, '')}\n" for name in signed.split(";"))
    parts = [request.method, path, "&".join(map("=".join, pairs)), headers, signed]
    digest = hashlib.sha256("\n".join([*parts, request.headers["X-Amz-Content-Sha256"]]).encode()).hexdigest()
    expected = f"AWS4{keys[key]}".encode()
    for text in (*scope.split("/"), "\n".join(["AWS4-HMAC-SHA256", request.headers["X-Amz-Date"], scope, digest])):
        expected = hmac.digest(expected, text.encode(), "sha256")
    return "" if expected.hex() == signature else "SignatureDoesNotMatch"


def main(path: str) -> None:
    settings = json.loads(Path(path).read_text(encoding="utf-8"))
    store = DomainDispatcherApplication(create_backend_app)
    Client(store).put(f"/{settings['bucket']}")

    def serve(environment: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        code = find_error(Request(environment), settings["keys"])
        error = f'<?xml version="1.0"?><Error><Code>{code}</Code><Message>{MESSAGES.get(code)}</Message></Error>'
        return (Response(error, 403, mimetype="application/xml") if code else store)(environment, start_response)

    run_simple("127.0.0.1", 5000, serve, threaded=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
