"""Query installed packages."""

import subprocess


def query_installed_packages(names):
    """Return the version and apt hold state of each installed package in `names`, as {name: {version, hold}}."""
    output = subprocess.run(
        [
            "dpkg-query",
            "--show",
            "--showformat",
            r"${Package}\t${Version}\t${db:Status-Want}\t${db:Status-Status}\n",
            *names,
        ],
        capture_output=True,
        text=True,
        check=False,
    ).stdout
    rows = [line.split("\t") for line in output.splitlines()]
    return {
        name: {"version": version, "hold": wanted == "hold"}
        for name, version, wanted, status in rows
        if status == "installed"
    }
