"""Per-request helpers: authentication, and the Server-Timing header that names the data source."""

import hashlib
import hmac
import time
from contextvars import ContextVar
from typing import Annotated

from fastapi import Depends, HTTPException, Request, Response
from fastapi.security import HTTPAuthorizationCredentials, HTTPBearer

_response = ContextVar("response", default=None)


def create_token(key, user):
    """Return the signed user ID that is issued at registration. Replace this with your own authentication."""
    return f"{user}.{hmac.new(key.encode(), str(user).encode(), hashlib.sha256).hexdigest()}"


async def _authenticate_user(request: Request, bearer: Annotated[HTTPAuthorizationCredentials, Depends(HTTPBearer())]):
    user = bearer.credentials.partition(".")[0]
    if not hmac.compare_digest(bearer.credentials.encode(), create_token(request.app.state.session_key, user).encode()):
        raise HTTPException(401, "Invalid token.")
    return int(user)


Me = Annotated[int, Depends(_authenticate_user)]


async def track_response(response: Response):
    _response.set(response)


def record_timing(source, family, began):
    """Add a Server-Timing entry for a read from `cache` or `database`. Browser developer tools display it."""
    if _response.get():
        spent = (time.perf_counter() - began) * 1000
        _response.get().headers.append("Server-Timing", f'{source};desc="{family}";dur={spent:.1f}')
