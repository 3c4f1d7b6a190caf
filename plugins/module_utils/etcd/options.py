"""The module options that describe an etcd member, and the member's fixed names and paths."""

from ..host import files

PACKAGE, USER, UNIT = "etcd-server", "etcd", "cistern-etcd.service"
UNIT_FILE = f"/etc/systemd/system/{UNIT}"
DATA_DIR = "/var/lib/cistern-etcd"
# Exists only during a member's first start, so that a member that loses its data cannot create a second cluster.
FIRST_START_FILE = "/run/cistern-etcd.env"

FILE = {**files.OPTIONS, "content": {"type": "str", "required": True}}
MEMBER = {
    "name": {"type": "str", "required": True},
    # The members in the inventory, as [{name, peer_url, client_url}].
    "members": {"type": "list", "elements": "dict", "required": True},
    "bind": {"type": "str", "required": True},
    "ports": {"type": "list", "elements": "int", "required": True},
    "files": {"type": "list", "elements": "dict", "required": True, "options": FILE},
    "tls": {"type": "dict", "required": True},
    "confirm": {"type": "list", "elements": "str", "default": []},
    # The plan for the whole cluster. `new_cluster_id` is set only if this run creates the cluster.
    "new_cluster_id": {"type": "str", "default": ""},
    "empty": {"type": "list", "elements": "str", "default": []},
    "excluded": {"type": "list", "elements": "str", "default": []},
}
