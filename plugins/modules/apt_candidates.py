#!/usr/bin/python
"""Check that apt repositories provide the required packages, before the repositories are added to a host."""

import os
import re
import subprocess
from urllib.error import HTTPError
from urllib.parse import urljoin

from ansible.module_utils.urls import open_url

from ..module_utils.host import fs
from ..module_utils.host.codes import add_context_to_message, add_default_error_code
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main

DOCUMENTATION = r"""
module: apt_candidates
short_description: Check that apt repositories provide the required packages before adding them
description:
  - Downloads the package lists into a temporary directory, verifies their signatures and searches them. The host is not
    changed.
  - Packages that none of the repositories provides are also looked up in the host's package lists.
  - On failure, reports the available versions or the problem with the signing key.
author: Cistern (@cistern)
version_added: 0.1.0
options:
  sources:
    description:
      - The repositories. Each has C(name), C(uri), C(suite), C(components), C(key_path) for the signing key on the
        host, and either C(key_content) or C(key_url).
      - With C(fingerprints), only these primary keys may sign the repository. Without, C(key_url) and all its redirects
        must use HTTPS. C(variable) is the inventory variable to name in errors.
    type: list
    elements: dict
    required: true
  packages:
    description: The required packages.
    type: list
    elements: dict
    required: true
    suboptions:
      name: {description: Package name., type: str, required: true}
      version: {description: Required version prefix. Empty accepts any version., type: str, default: ''}
      suggest_prefix:
        description: Prefix of the package names to suggest if the package is missing.
        type: str
        required: true
"""
EXAMPLES = r"""
- name: Check that the repository provides Citus
  cistern.core.apt_candidates:
    sources: "{{ repositories }}"
    packages: [{name: postgresql-15-citus-13.2, version: 13.2.1, suggest_prefix: postgresql-15-citus}]
"""
RETURN = r"""
install: {description: "The newest matching version of each package, as C(name=version).", type: list, returned: always}
steps: {description: A message for each package version that is not installed yet., type: list, returned: always}
key_files: {description: The signing keys as entries for M(cistern.core.managed_files)., type: list, returned: always}
"""

SPEC = {
    "sources": {"type": "list", "elements": "dict", "required": True},
    "packages": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {
            "name": {"type": "str", "required": True},
            "version": {"type": "str", "default": ""},
            "suggest_prefix": {"type": "str", "required": True},
        },
    },
}
# apt errors that indicate a wrong signing key.
UNSIGNED = re.compile("NO_PUBKEY|not signed|BADSIG|EXPKEYSIG|REVKEYSIG|no keyring|unsupported")
KEY = {"owner": "root", "group": "root", "mode": "0644"}
MAX_REDIRECTS = 10


class Missing(Exception):
    """A repository, key or package is unavailable."""


def fetch_signing_key(source):
    """Return a repository's signing key, downloading it if necessary."""
    if source.get("key_content"):
        return source["key_content"]
    url = source["key_url"]
    for _request in range(MAX_REDIRECTS):
        if not url.lower().startswith(("https://", "http://") if source.get("fingerprints") else "https://"):
            raise Missing(
                Finding(
                    "APT_KEY_INSECURE",
                    f"the key {source['key_url']} would come from {url!r}, without HTTPS",
                    f"Set another key or its fingerprints in {source.get('variable')}",
                )
            )
        try:
            return open_url(url, timeout=30, follow_redirects="none").read().decode("utf-8", "surrogateescape")
        except OSError as error:
            problem = str(error)
            if not (isinstance(error, HTTPError) and error.code // 100 == 3 and error.headers["Location"]):
                break
            url = urljoin(url, error.headers["Location"])
    raise Missing(
        Finding("APT_KEY_UNAVAILABLE", f"cannot download the key {source['key_url']} for {source['uri']}: {problem}")
    )


def download_package_lists(directory, sources, keys):
    """Download the APT package lists into `directory`, and return the apt options for querying those lists."""
    for name in ("parts", "lists/partial", "cache/archives/partial"):
        fs.makedirs(f"{directory}/{name}")
    text = []
    for source in sources:
        key = f"{directory}/{source['name']}.asc"
        with fs.open(key, "w", encoding="utf-8", errors="surrogateescape") as file:
            file.write(keys[source["name"]])
        signers = " ".join([key, *source.get("fingerprints", [])])
        text.append(
            f"Types: deb\nURIs: {source['uri']}\nSuites: {source['suite']}\n"
            f"Components: {' '.join(source['components'])}\nSigned-By: {signers}\n"
        )
    with fs.open(f"{directory}/parts/wanted.sources", "w", encoding="utf-8") as file:
        file.write("\n".join(text))
    # apt downloads as the user _apt.
    fs.set_attributes(directory, mode=0o755)
    fs.set_attributes(f"{directory}/lists/partial", fs.get_owner("_apt", "root"))
    options = [
        *["-o", "Dir::Etc::sourcelist=/dev/null", "-o", f"Dir::Etc::sourceparts={directory}/parts"],
        *["-o", f"Dir::State::lists={directory}/lists", "-o", f"Dir::Cache={directory}/cache"],
    ]
    process = run_command("apt-get", *options, "-o", "Acquire::Retries=1", "--error-on=any", "update")
    if process.returncode:
        raise Missing(describe_apt_update_error(process.stderr, sources))
    return options


def run_command(*words):
    environment = {**os.environ, "LC_ALL": "C"}
    return subprocess.run(words, capture_output=True, text=True, check=False, env=environment)


def describe_apt_update_error(output, sources):
    """Convert the errors of apt-get update into a message that names the repository."""
    lines = [line[3:] for line in output.splitlines() if line.startswith(("E: ", "W: "))]
    for source in sources:
        errors = [line for line in lines if source["uri"].rstrip("/") in line]
        if any(UNSIGNED.search(each) for each in errors):
            key = source.get("key_url") or source["key"]
            if pinned := source.get("fingerprints"):
                return (
                    f"[APT_SIGNATURE_INVALID] the repository {source['uri']} is not signed by the key "
                    f"{' or '.join(pinned)} from {key} ({errors[0]}). If its publisher has announced a new key, set "
                    f"`fingerprints: [<new fingerprint>]` in {source.get('variable')}, and `key` if its URL has changed"
                )
            return (
                f"[APT_SIGNATURE_INVALID] the repository {source['uri']} is not signed by {key}; "
                f"configure its signing key ({errors[0]})"
            )
        if errors:
            return (
                f"[APT_REPOSITORY_UNREADABLE] the repository {source['uri']}, suite {source['suite']}, "
                f"cannot be read: {errors[0]}"
            )
    return "; ".join(lines) or output.strip()


def list_versions(options, name):
    """Return the available versions of a package, newest first."""
    shown = run_command("apt-cache", *options, "madison", name).stdout
    return list(dict.fromkeys(line.split("|")[1].strip() for line in shown.splitlines()))


def choose_version(options, package, sources):
    """Return "name=version" for the newest available version that matches the prefix `package["version"]`.

    Raises Missing if no version matches. The error lists the available versions or similar packages.
    """
    name, prefix = package["name"], package["version"]
    found = list_versions(options, name) or list_versions([], name)
    matching = [each for each in found if re.match(rf"{re.escape(prefix)}(\D|$)", each)] if prefix else found
    if matching:
        return f"{name}={matching[0]}"
    repositories = " and ".join(f"{source['uri']} ({source['suite']})" for source in sources)
    if found:
        raise Missing(
            Finding(
                "APT_VERSION_UNAVAILABLE",
                f"{repositories} does not provide {name} version {prefix}; available: {', '.join(found)}",
            )
        )
    known = run_command("apt-cache", *options, "pkgnames", package["suggest_prefix"]).stdout.split()
    names = sorted(each for each in known if re.fullmatch(rf"{re.escape(package['suggest_prefix'])}[\d.-]*", each))
    raise Missing(
        Finding(
            "APT_PACKAGE_UNAVAILABLE",
            f"{repositories} does not provide {name}; similar packages: {', '.join(names) or 'none'}",
        )
    )


def main():
    os.umask(0o022)  # A stricter session umask would make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    sources = module.params["sources"]
    try:
        keys = {source["name"]: fetch_signing_key(source) for source in sources}
        with fs.temporary_directory("cistern-apt-") as directory:
            options = download_package_lists(directory, sources, keys)
            install = [choose_version(options, package, sources) for package in module.params["packages"]]
    except Missing as error:
        module.fail_json(
            msg=add_context_to_message(
                "Nothing was changed", add_default_error_code("[APT_UPDATE_FAILED]", f"{error}.")
            )
        )
    files = [{"path": source["key_path"], "content": keys[source["name"]], **KEY} for source in sources]
    installed = run_command("dpkg-query", "--show", "--showformat", "${Package}=${Version}\n").stdout.split()
    steps = [f"[APT_INSTALL] install {each.replace('=', ' ')}" for each in install if each not in installed]
    module.exit_json(changed=False, install=install, key_files=files, steps=steps)


if __name__ == "__main__":
    run_main(main)
