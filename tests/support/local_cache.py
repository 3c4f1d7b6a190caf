"""Run the cache modules against servers from local_redis, with the arguments that their action plugins pass.

cache = LocalCache([primary, replica], {"message": {"warm": {"file": "/path/rows.jsonl"}}})
on_primary, on_replica = cache.warm()
on_primary, on_replica = cache.invalidate(cache_family="message", check=True)
report = cache.report()
"""

import shutil
from unittest import mock

from ansible_collections.cistern.core.plugins.action import cache_warm as warm_action
from ansible_collections.cistern.core.plugins.plugin_utils.cache import deployments, invalidation, policy, report
from ansible_collections.cistern.core.plugins.plugin_utils.model import cache as model


def _build_connection_args(server):
    return {"addresses": [server.address], "port": server.port, "password": server.password}


class LocalCache:
    """A deployment named `cache`. `families` is its cache_families variable."""

    def __init__(self, servers, families=None):
        self.servers = servers
        self.policy = policy.resolve_policy("cache", {"cache_families": families or {}}, policy.BASELINE)

    def invalidate(self, check=False, **variables):
        """Return the result of cache_invalidate for each server. `variables` are those of the playbook."""
        request, errors = invalidation.resolve_key_patterns_to_delete(variables, {"cache": self.policy})
        assert errors == []
        arguments = {"targets": request["targets"], "flush": request["flush"]}
        return [
            server.host.run("cache_invalidate", arguments | _build_connection_args(server), check)
            for server in self.servers
        ]

    def report(self, **options):
        """Run cache_report on each server and return the combined report."""
        nodes = [server.member for server in self.servers]
        arguments = {"policy": self.policy, "nodes": nodes, "sample_seconds": 0, **options}
        # The module would lower the priority of the test process permanently.
        with mock.patch("os.nice"):
            results = {
                server.name: server.host.run(
                    "cache_report", {**arguments, **_build_connection_args(server), "host": server.name}
                )
                for server in self.servers
            }
        return report.build_report("cache", self.policy, results)

    def warm(self, names="", check=False, **options):
        """Return the result of cache_warm for each server. `names` is cache_warm_families."""
        request = deployments.resolve_cache_warming_request({"cache": self.policy}, "cache", names)
        assert request["errors"] == []
        families = request["families"]
        files = model.find_warming_data_files(families)
        # One poll covers the whole job, so each result is final.
        arguments = {"deployment": "cache", "name": "redis", "families": families, "files": files, "poll": 300}
        if check:
            arguments["samples"] = {
                name: warm_action._sample_warming_data_file(families[name], path) for name, path in files.items()
            }
        results = []
        for server in self.servers:
            data = server.host.make_directory("warm-data")
            for name, path in files.items():
                shutil.copy(path, data / f"{name}.jsonl")
            paths = {"data_dir": str(data), "state_dir": str(server.host.path("warm-state"))}
            connection = {"host": server.address, "port": server.port, "password": server.password}
            results.append(server.host.run("cache_warm", arguments | paths | connection | options, check))
        return results
