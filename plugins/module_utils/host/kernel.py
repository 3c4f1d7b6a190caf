"""Read and change kernel settings at run time. Files in /etc make them persistent."""

from __future__ import annotations

from collections.abc import Iterable

from . import fs

_THP = "transparent_hugepage"
_THP_PATH = "/sys/kernel/mm/transparent_hugepage/enabled"


def _get_setting_path(name: str) -> str:
    return _THP_PATH if name == _THP else "/proc/sys/" + name.replace(".", "/")


def read_kernel_settings(names: Iterable[str]) -> dict[str, str]:
    """Return the current value of each sysctl or transparent huge page setting that this kernel has."""
    found = {}
    for name in names:
        try:
            with fs.open(_get_setting_path(name), encoding="utf-8") as setting:
                text = setting.read().strip()
        except OSError:
            continue
        # The active choice of a list is in brackets: always [madvise] never
        found[name] = text[text.index("[") + 1 : text.index("]")] if "[" in text else text
    return found


def is_container() -> bool:
    """Return whether this is a container, according to the marker files of systemd and Podman."""
    return fs.exists("/run/systemd/container") or fs.exists("/run/.containerenv")


def is_kernel_setting_sufficient(name: str, have: str, want: int | str) -> bool:
    """Return whether a kernel setting's current value is acceptable.

    Besides the wanted value, a higher somaxconn is acceptable, and so is `never` for transparent huge pages.
    """
    if name == _THP:
        return have in (want, "never")
    if name == "net.core.somaxconn":
        return int(have) >= int(want)
    return have == str(want)


def set_kernel_setting(name: str, value: int | str) -> None:
    """Change a setting of the running kernel."""
    with fs.open(_get_setting_path(name), "w", encoding="utf-8") as setting:
        setting.write(str(value))
