"""What there is of a server that is to leave its machine, and who is primary of its deployment. Reads only."""

import contextlib
import glob
import os

from ansible_collections.cistern.core.plugins.module_utils.host import files, systemd
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.redis import client as redis_server
from ansible_collections.cistern.core.plugins.module_utils.redis import conf as redis_conf
from ansible_collections.cistern.core.plugins.module_utils.redis import modes
from ansible_collections.cistern.core.plugins.module_utils.redis import tls as redis_tls
from ansible_collections.cistern.core.plugins.module_utils.redis import topology as redis_topology
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.observe import Nodes
from ansible_collections.cistern.core.plugins.module_utils.redis.contract import Deployment, Node
from ansible_collections.cistern.core.plugins.module_utils.redis.removal.contract import Have, Want


def observe(want: Want) -> Have:
    """Return what there is of it on this machine, and who is primary of its deployment."""
    text = files.observe([want["conf"]])[want["conf"]]
    conf = text["text"] if text else ""
    unit = systemd.observe(want["unit"])
    if want["deployment"] and unit["active"] == "active":
        _refuse_between_steps(want["deployment"], conf)
    have: Have = {
        "unit": unit,
        "files": [path for path in [want["conf"], *want["files"]] if os.path.lexists(path)],
        "data": data(want["data_dir"], conf, unit["active"] == "active") if want["data_dir"] else [],
        "decision": None,
        "serves": [],
        "membership": [],
    }
    passwords = [want["password"], redis_conf.value(conf, "requirepass")]
    if want["deployment"] and modes.of_deployment(want["deployment"]).has_slots:
        view = Nodes([_itself(want["deployment"])], passwords).view(want["deployment"]["me"])
        have["serves"] = view["knows"][view["id"]]["slots"] if view["answers"] else None
        path = os.path.join(want["data_dir"], redis_conf.value(conf, "cluster-config-file", "nodes.conf"))
        have["membership"] = [path] if os.path.exists(path) else []
        have["data"] = [each for each in have["data"] if each != path]
    elif want["deployment"]:
        _seen, have["decision"] = redis_topology.settle(
            lambda: _look(want["deployment"], passwords, want["sentinel_password"]), want["deployment"]
        )
    return have


def _refuse_between_steps(deployment: Deployment, conf):
    """Raise Refused where the server speaks otherwise than its inventory says: the others would be asked in vain."""
    names = ("port", "tls-port", "tls-cert-file", "tls-replication", "tls-cluster")
    present = redis_tls.level({name: redis_conf.value(conf, name, "0") for name in names} if conf else {})
    if present and present != deployment.get("tls", present):
        raise Refused(
            f"[TLS_MIGRATION_IN_PROGRESS] redis_tls: {deployment['name']} is on its way (it is {present}, and is to "
            f"be {deployment['tls']}). Nothing was removed; run playbooks/redis.yml until it says no more of that, "
            "then this again."
        )


def _look(deployment: Deployment, passwords, sentinel_password):
    """This instance is asked like the others: that it stays no more does not make another one primary."""
    whole: Deployment = {**deployment, "me": None, "nodes": [*deployment["nodes"], _itself(deployment)]}
    return redis_topology.view(whole, passwords, sentinel_password)


def let_stop(want: Want) -> None:
    """Wait until an instance that leaves others behind can be ended, if it answers."""
    if want["deployment"]:
        me = _itself(want["deployment"])
        with contextlib.suppress(OSError, redis_server.RedisError, redis_server.WrongPassword):
            redis_server.let_stop(redis_server.reach(me["address"], me["port"], [want["password"]], 10))


def _itself(deployment: Deployment) -> Node:
    address, port = str(deployment["me"]).split(" ")
    return {"host": "this instance", "address": address, "port": int(port)}


def data(folder, text, runs):
    """Return the files of data of an instance; other instances may have theirs below the same folder.

    One that runs has its snapshot among them: it writes that when it stops, unless `save` is empty.
    """
    usual_names = {
        "dbfilename": "dump.rdb",
        "appenddirname": "appendonlydir",
        "appendfilename": "appendonly.aof",
        "cluster-config-file": "nodes.conf",
    }
    names = {name: redis_conf.value(text, name, usual) for name, usual in usual_names.items()}
    found = {path for pattern in names.values() for path in glob.glob(os.path.join(folder, pattern))}
    if runs and redis_conf.value(text, "save", "as the server has it"):
        found.add(os.path.join(folder, names["dbfilename"]))
    return sorted(found)
