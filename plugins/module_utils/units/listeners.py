"""Apply the guard's rule for ports to a proxy's configuration."""

from __future__ import annotations

import re

from ..host import access, fs
from ..host.claims import processes
from ..host.endpoint import Endpoint
from ..host.errors import Refused
from .spec import ProxyListeners, UnitsSpec

_CLIENT_LISTENER = re.compile(r"^frontend (?!metrics:prometheus).*\n +bind (\S+)$", re.MULTILINE)


def refuse_closing_ports(proxy: ProxyListeners, spec: UnitsSpec) -> None:
    """Raise Refused if the proxy has clients on an endpoint that the files of `spec` lack."""
    wanted = next((file.text or "" for file in spec.files if file.path == proxy.config), "")
    before, after = (
        {*map(Endpoint.parse, _CLIENT_LISTENER.findall(text))} for text in (fs.read_text_or_empty(proxy.config), wanted)
    )
    if before <= after:
        return
    connections = processes.map_connections({each.port for each in before}).values()
    # Another service may have the same port on another address.
    own = [each for each in connections if not access.find_closed_ports([each], before)]
    if errors := access.find_lockouts({proxy.host: access.find_closed_ports(own, after)}, proxy.host, proxy.confirm):
        raise Refused(*errors)
