"""The desired and observed state of a converged Citus node's PostgreSQL server, for tests of its planner."""

from ansible_collections.cistern.core.plugins.module_utils.citus.server.spec import DesiredServer, ServerSpec
from ansible_collections.cistern.core.plugins.module_utils.citus.server.state import ServerState
from ansible_collections.cistern.core.plugins.module_utils.host import records
from deep_merge import deep_merge

DIRECTORY = "/etc/postgresql/15/citus"
CONF = f"{DIRECTORY}/conf.d/50-cistern.conf"
PATHS = ("/etc/ssl/cistern-citus/ca.crt", f"{DIRECTORY}/pg_hba.conf", f"{DIRECTORY}/pg_ident.conf")
OWNERSHIP = {"owner": "postgres", "group": "postgres", "mode": "0640"}
DATA = {"path": "/var/lib/postgresql/15/citus", "has_files": True, "is_initialized": True, "has_databases": True}
SETTINGS = {"max_connections": ("100", "100"), "shared_buffers": ("1024", "8MB"), "work_mem": ("4096", "4MB")}
SPEC = {
    "host": "db1",
    "version": "15",
    "cluster": "citus",
    "data_dir": DATA["path"],
    "port": 5432,
    "address": "10.0.0.1",
    "addresses": ["127.0.0.1", "10.0.0.1"],
    "nodes": 3,
    "clients": 100,
    "conf": {"path": CONF, "content": "x", **OWNERSHIP},
    "files": [{"path": path, "content": "x", **OWNERSHIP} for path in PATHS],
    "tls": {"ca": "/tls/ca.crt", "certificate": "/tls/node.crt", "key": "/tls/node.key"},
    "database": {"name": "chat", "roles": ["chat_app", "chat_app_b"]},
    "password": "secret",
}
STATE = {
    "exists": True,
    "data": DATA,
    "configured_data": DATA,
    "version": (15, 20),
    "files": {path: {"kind": "file", "text": "x", **OWNERSHIP} for path in (CONF, *PATHS)},
    "unit": {"active": "active"},
    "tls": {},
    "running": {
        "version": "15.20",
        "settings": {
            name: {"setting": setting, "shown": shown, "sourcefile": CONF}
            for name, (setting, shown) in SETTINGS.items()
        },
    },
    "versions": {"postgresql": ("15.20", "15.20"), "citus": ("13.2.1", "13.2.1")},
}


def build_spec(**changes):
    return records.load(ServerSpec, deep_merge(SPEC, changes))


def build_server(want=None, have=None):
    """Return (DesiredServer, ServerState) of a converged node, with overrides as plain data."""
    settings = {"max_connections": 100, "shared_buffers": "8MB", "work_mem": "4MB"}
    spec, state = deep_merge({**SPEC, "settings": settings}, want or {}), deep_merge(STATE, have or {})
    if running := state["running"]:
        rows = {name: {"name": name, **row} for name, row in running["settings"].items()}
        state = {**state, "running": {**running, "settings": rows}}
    return records.load(DesiredServer, spec), records.load(ServerState, state)
