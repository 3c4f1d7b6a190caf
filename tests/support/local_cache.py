"""Run the cache modules against servers from local_redis, with the arguments that their action plugins pass.

cache = LocalCache([primary, replica], {"message": {"warm": {"file": "/path/rows.jsonl"}}})
on_primary, on_replica = cache.warm()
on_primary, on_replica = cache.invalidate(cache_family="message", check=True)
report = cache.report()
finished = cache.run_job(primary, "message")
"""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path
from unittest import mock

import chat_policy
from ansible_collections.cistern.core.plugins.module_utils.cache.inspect.survey import InstanceResult
from ansible_collections.cistern.core.plugins.module_utils.cache.policy import Policy
from ansible_collections.cistern.core.plugins.module_utils.cache.warm.job import sample_data_files
from ansible_collections.cistern.core.plugins.module_utils.cache.warm.spec import Job
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.plugin_utils.cache import (
    acl_rules,
    deployments,
    invalidation,
    policy,
    report,
)
from ansible_collections.cistern.core.plugins.plugin_utils.common import role_files
from ansible_collections.cistern.core.plugins.plugin_utils.model.base import build_python_package_file_specs

DEFAULTS = role_files.read_role_file("cache", "defaults/main.yml")


def _build_connection_args(server):
    return {"addresses": [server.address], "port": server.port, "password": server.password}


class LocalCache:
    """A deployment named `cache`. `families` extends the key families of the shipped inventories."""

    def __init__(self, servers, families=None):
        self.servers = servers
        self.policy = policy.resolve_policy("cache", chat_policy.extend({"cache_families": families or {}}))

    def invalidate(self, check=False, **variables):
        """Return the result of cache_invalidate for each server. `variables` are those of the playbook."""
        request = invalidation.resolve_key_patterns_to_delete(variables, {"cache": self.policy})
        assert request.errors == []
        arguments = {"targets": records.dump(request.targets), "flush": request.flush}
        return [
            server.host.run("cache_invalidate", arguments | _build_connection_args(server), check)
            for server in self.servers
        ]

    def report(self, **options):
        """Run cache_report on each server and return the combined report."""
        nodes = [{"host": each.name, "address": each.address, "port": each.port} for each in self.servers]
        arguments = {"policy": records.dump(self.policy), "nodes": nodes, "rate": 20000, "sample_seconds": 0, **options}
        # The module would lower the priority of the test process permanently.
        with mock.patch("os.nice"):
            results = {
                server.name: server.host.run(
                    "cache_report", {**arguments, **_build_connection_args(server), "host": server.name}
                )
                for server in self.servers
            }
        return report.build_report(
            self.policy,
            {name: records.load(InstanceResult, each, ignore_unknown=True) for name, each in results.items()},
        )

    def warm(self, names="", check=False, **options):
        """Return the result of cache_warm for each server. `names` is cache_warm_families."""
        request = deployments.resolve_cache_warming_request({"cache": self.policy}, "cache", names)
        assert request.errors == []
        families = request.families
        files = Policy("cache", families).data_files
        # One poll covers the whole job, so each result is final.
        arguments = {"deployment": "cache", "name": "redis", "families": records.dump(families), "poll": 300}
        arguments |= {name: DEFAULTS[f"cache_warm_{name}"] for name in ("rate", "maxmemory_ratio", "timeout")}
        if check:
            arguments["samples"] = records.dump(sample_data_files(families))
        results = []
        for server in self.servers:
            data = server.host.make_directory("warm-data")
            for name, path in files.items():
                shutil.copy(path, data / f"{name}.jsonl")
            paths = {"data_dir": str(data), "state_dir": str(server.host.path("warm-state"))}
            connection = {"host": server.address, "port": server.port, "password": server.password}
            results.append(server.host.run("cache_warm", arguments | paths | connection | options, check))
        return results

    def install_jobs(self, **options):
        """Install the program, ACL user and credentials of the warming services. `options` are fields of the Job."""
        families = {name: self.policy.families[name] for name in self.policy.warming}
        rules = acl_rules.build_cache_warming_acl_rules(records.dump(families), divided=False).split()
        limits = {name: DEFAULTS[f"cache_warm_{name}"] for name in ("rate", "maxmemory_ratio", "timeout")}
        for server in self.servers:
            is_cluster = server.call("INFO", "cluster")["cluster_enabled"]
            server.call("ACL SETUSER", "cistern-warm", "on", ">warm", *rules, *["+cluster|nodes"] * is_cluster)
            directory, data = server.host.make_directory("warm-job"), server.host.make_directory("warm-data")
            for file in build_python_package_file_specs(str(directory / "cistern"), "cache", "main.py"):
                Path(file.path).parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(file.source, file.path)
            for name, path in self.policy.data_files.items():
                shutil.copy(path, data / f"{name}.jsonl")
            job = Job("cache", "redis", server.address, server.port, families, str(data), user="cistern-warm", **limits)
            (directory / "job.json").write_text(json.dumps(records.dump(job) | options))
            (directory / "redis.password").write_text("warm")
            (directory / "database.password").write_text(options.get("database", {}).get("password", ""))

    def run_job(self, server, family):
        """Run the command of a family's warming service, as its timer does. Return the finished process."""
        directory = server.host.path("warm-job")
        paths = {"CREDENTIALS_DIRECTORY": str(directory), "STATE_DIRECTORY": str(server.host.path("warm-state"))}
        command = [sys.executable, "-m", "cistern.cache.main", "warm", family]
        return subprocess.run(command, cwd=directory, env=os.environ | paths, capture_output=True, text=True)
