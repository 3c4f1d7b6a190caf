"""Export a deployment's cache policy to the application: TTLs for the .env file, key families as JSON."""

import json

# The fields of a key family that the application needs. Cache warming settings are omitted.
_EXPORTED_FIELDS = ("description", "key", "type", "ttl", "jitter", "invalidated_by")
_HEADER = "Written by Cistern. To change it, edit cache_families and run playbooks/app_env.yml."


def select_cache_policy(variables, deployments, policies):
    """Return the cache policy (key families and TTLs) of the application's Redis deployment, or {} if it has none."""
    name = variables["app_env_deployment"] or (list(deployments)[0] if len(deployments) == 1 else None)
    return policies.get(name, {})


def build_cache_policy_file(variables, policy):
    """Build the JSON file that describes the cache key families to the application.

    Return ({"CACHE_POLICY": path}, {path, content}). Both are empty without key families.
    """
    if not policy.get("families"):
        return {}, {}
    families = {name: {key: family[key] for key in _EXPORTED_FIELDS} for name, family in policy["families"].items()}
    content = {"_": _HEADER, "deployment": policy["deployment"], "events": policy["events"], "families": families}
    # The name includes the deployment because applications with different caches may share a directory.
    path = f"{str(variables['app_env_path']).rpartition('/')[0]}/{policy['deployment']}-policy.json"
    return {"CACHE_POLICY": path}, {"path": path, "content": json.dumps(content, indent=2, ensure_ascii=False) + "\n"}
