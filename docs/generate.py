#!/usr/bin/env python3
"""Generate docs/reference/, the Grafana dashboards of the monitoring role, and CHANGELOG.md.

docs/generate.py            write the files
docs/generate.py --check    write nothing; list outdated files and exit with status 1 if there are any
"""

import sys

from generator.app_env import baseline
from generator.cache import families
from generator.changelog import changelog
from generator.codes import codes
from generator.dashboards import dashboards
from generator.directives import directives
from generator.modules import filters, modules
from generator.settings import settings
from generator.sources import ROOT
from generator.variables import variables


def pages():
    """Return {file name: Markdown} for docs/reference/."""
    return {
        "redis.md": variables("redis"),
        "redis-directives.md": directives(),
        "citus.md": variables("citus") + settings(),
        "cache.md": variables("cache") + families(),
        "app-env.md": variables("app_env") + baseline(),
        "app-example.md": variables("app_example"),
        "doctor.md": variables("doctor"),
        "monitoring.md": variables("monitoring"),
        "firewall.md": variables("firewall"),
        "health.md": variables("health"),
        "modules.md": modules(),
        "codes.md": codes(),
        "filters.md": filters(),
    }


def stale_of(folder, files):
    """Return the names of missing, outdated and extra files in a directory, given {name: expected content}."""
    folder.mkdir(parents=True, exist_ok=True)
    existing = {path.name: path.read_text(encoding="utf-8") for path in folder.iterdir()}
    return sorted(name for name in {*existing, *files} if existing.get(name) != files.get(name))


def main():
    if sys.argv[1:] not in ([], ["--check"]):
        sys.exit(__doc__.strip())
    generated = {ROOT / "docs/reference": pages(), ROOT / "roles/monitoring/files/dashboards": dashboards()}
    changes, changelog_path = changelog(), ROOT / "CHANGELOG.md"
    if sys.argv[1:]:
        stale = [name for folder, files in generated.items() for name in stale_of(folder, files)]
        stale += [changelog_path.name] if changelog_path.read_text(encoding="utf-8") != changes else []
        sys.exit(f"Generated files are out of date: {', '.join(stale)}. Run `make docs`." if stale else 0)
    for folder, files in generated.items():
        folder.mkdir(parents=True, exist_ok=True)
        for name, text in files.items():
            (folder / name).write_text(text, encoding="utf-8")
    changelog_path.write_text(changes, encoding="utf-8")


if __name__ == "__main__":
    main()
