#!/usr/bin/python
"""Collect the state of a host for the doctor, in one read-only module run."""

import locale
import os
import time
from concurrent.futures import ThreadPoolExecutor

from ..module_utils.doctor import application, citus, machine, sentinel, service
from ..module_utils.doctor import redis as doctor_redis
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.redis.connection import LibraryMissing

DOCUMENTATION = r"""
module: doctor_probe
short_description: Collect the state of a host for the doctor
description:
  - Inspects the machine and, if present, its Redis instance, Sentinel, C(.env) file and Citus node.
  - Changes nothing and also runs in check mode. Each query times out after a few seconds, and the timeout is reported.
  - Returns no secrets. Passwords are compared with the expected values on the host.
  - The C(.env) checks need python-dotenv and psycopg2 on the host. A missing library is reported, not installed.
  - The action plugin of the same name derives the options from the inventory.
author: Cistern (@cistern)
version_added: 0.1.0
options:
  directories: {description: Directories whose disk usage is reported., type: list, elements: path, default: []}
  redis:
    description: The host's Redis instance.
    type: dict
    suboptions:
      unit: {description: The systemd unit., type: str, required: true}
      conf: {description: Path of redis.conf., type: path, required: true}
      log: {description: Path of the log file., type: str, default: ''}
      directory: {description: The data directory., type: path, required: true}
      certificates: {description: Paths of the TLS certificates., type: list, elements: path, default: []}
      module_lines: {description: The loadmodule lines from the inventory., type: str, default: ''}
      addresses: {description: The addresses that clients connect to., type: list, elements: str, required: true}
      port: {description: The TCP port., type: int, required: true}
      password: {description: The password from the inventory., type: str, required: true}
  sentinel:
    description: The host's Sentinel.
    type: dict
    suboptions:
      unit: {description: The systemd unit., type: str, required: true}
      conf: {description: Path of sentinel.conf., type: path, required: true}
      log: {description: Path of the log file., type: str, default: ''}
      addresses: {description: The addresses that clients connect to., type: list, elements: str, required: true}
      port: {description: The TCP port., type: int, required: true}
      password: {description: The password from the inventory., type: str, required: true}
  app:
    description: The application's C(.env) file.
    type: dict
    suboptions:
      path: {description: Path of the file., type: path, required: true}
      values: {description: The expected keys and values that are not secret., type: dict, required: true}
      secrets: {description: The expected keys and values that contain passwords., type: dict, required: true}
  citus:
    description: The host's Citus node.
    type: dict
    suboptions:
      unit: {description: The systemd unit., type: str, required: true}
      log: {description: Path of the log file., type: str, default: ''}
      addresses: {description: The addresses that clients connect to., type: list, elements: str, required: true}
      port: {description: The TCP port., type: int, required: true}
      certificates: {description: Paths of the TLS certificates., type: list, elements: path, required: true}
      database: {description: The Citus database., type: str, required: true}
      data_dir: {description: The data directory., type: path, required: true}
      packages: {description: The PostgreSQL and Citus packages., type: list, elements: str, required: true}
      patroni:
        description: The node's Patroni service, with high availability.
        type: dict
        suboptions:
          address: {description: Address of the REST API., type: str, required: true}
          port: {description: Port of the REST API., type: int, required: true}
          config: {description: Path of the configuration file., type: path, required: true}
          is_synchronous: {description: Whether replication is synchronous., type: bool, required: true}
          tls: {description: "Paths of C(ca), C(certificate) and C(key).", type: dict, required: true}
"""
EXAMPLES = r"""
- name: Inspect the host
  cistern.core.doctor_probe:
  register: __doctor_probe_result
"""
RETURN = r"""
evidence:
  description: "The state of C(machine) and, if the host has them, of C(redis), C(sentinel), C(app) and C(citus)."
  type: dict
  returned: always
"""

SERVER = {
    "unit": {"type": "str", "required": True},
    "conf": {"type": "path", "required": True},
    "log": {"type": "str", "default": ""},
    "addresses": {"type": "list", "elements": "str", "required": True},
    "port": {"type": "int", "required": True},
    "password": {"type": "str", "required": True, "no_log": True},
}
SPEC = {
    "directories": {"type": "list", "elements": "path", "default": []},
    "redis": {
        "type": "dict",
        "options": {
            **SERVER,
            "directory": {"type": "path", "required": True},
            "module_lines": {"type": "str", "default": ""},
            "certificates": {"type": "list", "elements": "path", "default": []},
        },
    },
    "sentinel": {"type": "dict", "options": SERVER},
    "app": {
        "type": "dict",
        "options": {
            "path": {"type": "path", "required": True},
            "values": {"type": "dict", "required": True},
            "secrets": {"type": "dict", "required": True, "no_log": True},
        },
    },
    "citus": {
        "type": "dict",
        "options": {
            "unit": {"type": "str", "required": True},
            "log": {"type": "str", "default": ""},
            "addresses": {"type": "list", "elements": "str", "required": True},
            "port": {"type": "int", "required": True},
            "certificates": {"type": "list", "elements": "path", "required": True},
            "database": {"type": "str", "required": True},
            "data_dir": {"type": "path", "required": True},
            "packages": {"type": "list", "elements": "str", "required": True},
            "patroni": {
                "type": "dict",
                "options": {
                    "address": {"type": "str", "required": True},
                    "port": {"type": "int", "required": True},
                    "config": {"type": "path", "required": True},
                    "is_synchronous": {"type": "bool", "required": True},
                    "tls": {"type": "dict", "required": True},
                },
            },
        },
    },
}


def collect_host_diagnostics(params):
    """Collect diagnostics from the host's components concurrently, so that their timeouts do not add up."""
    begun = time.time()
    sockets = service.list_listening_sockets()
    parts = {"machine": lambda: machine.collect_machine_state(params["directories"])}
    if params["redis"]:
        parts["redis"] = lambda: doctor_redis.collect_instance_state(params["redis"], sockets)
    if params["sentinel"]:
        parts["sentinel"] = lambda: sentinel.collect_sentinel_state(params["sentinel"], sockets)
    if params["citus"]:
        parts["citus"] = lambda: citus.collect_citus_node_state(params["citus"], sockets)
    # This probe forks, which is unsafe while other threads run.
    app = {"app": application.check_env_file_and_connections(params["app"])} if params["app"] else {}
    with ThreadPoolExecutor(max_workers=len(parts)) as pool:
        futures = {name: pool.submit(part) for name, part in parts.items()}
        skipped = [name for name, future in futures.items() if isinstance(future.exception(), LibraryMissing)]
        evidence = app | {name: future.result() for name, future in futures.items() if name not in skipped}
    if skipped:
        evidence["needs_redis_py"] = skipped
    evidence["machine"]["clock"].update(begun=begun, ended=time.time())
    return evidence


def main():
    os.umask(0o022)  # Do not depend on the session's umask.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    locale.setlocale(locale.LC_MESSAGES, "C")  # libpq errors are classified by their English text.
    module.exit_json(changed=False, evidence=collect_host_diagnostics(module.params))


if __name__ == "__main__":
    run_main(main)
