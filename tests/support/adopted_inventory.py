"""Read the files that redis_adopt writes, without Ansible's inventory plugins."""

import re

import yaml


class _Loader(yaml.SafeLoader):
    pass


_Loader.add_constructor("!unsafe", yaml.SafeLoader.construct_scalar)


def read_host_variables(files):
    """Return {host: variables} with the references to the Vault file resolved. `files` is {path: plaintext}."""
    parsed = {path: yaml.load(text, _Loader) for path, text in files.items()}
    vault, groups = parsed["group_vars/all/vault.yml"], parsed["hosts.yml"]
    [(name, group)] = groups["redis"]["children"].items()

    def resolve(value):
        if isinstance(value, dict):
            return {key: resolve(each) for key, each in value.items()}
        if isinstance(value, list):
            return [resolve(each) for each in value]
        reference = re.fullmatch(r"\{\{ (\w+) \}\}", str(value))
        return vault[reference[1]] if reference else value

    instances = {host: parsed[f"group_vars/{name}/redis.yml"] | own for host, own in group["hosts"].items()}
    return resolve(groups.get("redis_sentinel", {}).get("hosts", {}) | instances)
