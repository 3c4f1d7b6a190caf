"""Resolve Redis settings by precedence: the inventory overrides included files, which override Cistern's defaults.

`baseline` contains the redis.conf lines of the baseline directives that the inventory does not set. `aliases` is
{alias: directive}. Unreadable included files are skipped here and reported when the configuration is validated.
"""

from .. import configuration, flavors, runtime


def comment_out_defaults_set_by_includes(text: str, baseline: list[str], aliases) -> str:
    """Return redis.conf with each of Cistern's default directives commented out if an included file also sets it.

    Putting the include last is not enough, because `save` lines add up instead of replacing each other.
    """
    included = _group_lines_by_directive(
        (line for path, _number, line in configuration.iter_lines_with_location("", text) if path), aliases
    )
    if not included:
        return text
    own = _group_lines_by_directive(configuration.split_lines(text), aliases)
    names = [
        name
        for name, rows in _group_lines_by_directive(baseline, aliases).items()
        if name in included and own.get(name) == rows
    ]
    text = _comment_out_directives(text, names, "Overridden by an included file")
    if "save" in included and "save" in own and "save" not in names:
        text = _comment_out_directives(text, ["save"], "Moved to the end") + _format_final_save_points(own["save"])
    return text


def find_overridden_defaults(text: str, baseline: list[str], aliases) -> dict:
    """Return Cistern's default redis.conf settings that an included file or a custom template overrides.

    The result is {directive: effective value, or None if unset}.
    """
    effective = _group_lines_by_directive(
        (line for _path, _number, line in configuration.iter_lines_with_location("", text)), aliases
    )
    values = {name: " ".join(rows[-1]) for name, rows in effective.items()}
    names = [name for name, rows in _group_lines_by_directive(baseline, aliases).items() if effective.get(name) != rows]
    overrides: dict = {name: values.get(name) for name in names}
    if overrides.get("save") is not None:
        overrides["save"] = _list_save_points(effective["save"])
        # Without snapshots, the controller would otherwise warn that the server has no persistence.
        overrides |= {"appendonly": values["appendonly"].lower()} if "appendonly" in values else {}
    return overrides


def _group_lines_by_directive(lines, aliases):
    """Group redis.conf lines by directive, and return {directive: [the arguments of each line]}."""
    found: dict = {}
    for name, arguments, _line in configuration.parse_directives("\n".join(lines)):
        found.setdefault(aliases.get(name, name), []).append(arguments or [])
    return found


def _comment_out_directives(text, names, reason):
    lines = {line for name, _arguments, line in configuration.parse_directives(text) if name in names}
    return "".join(
        f"# {reason}: {line}\n" if line in lines else f"{line}\n" for line in configuration.split_lines(text)
    )


def _list_save_points(rows):
    points: list[str] = []
    for arguments in rows:
        points = [*points, " ".join(arguments)] if any(arguments) else []
    return points


def _format_final_save_points(rows):
    """Return the `save` lines for the end of redis.conf, which replace the save points of any included file.

    For Redis 7 and later, all save points go on one line, because only the last `save` line counts after an include.
    For Redis 6, each save point needs its own line.
    """
    points = _list_save_points(rows)
    if (
        points
        and flavors.is_redis_installed()
        and runtime.parse_major_minor_version(flavors.read_installed_version()) >= [7, 0]
    ):
        points = [" ".join(points)]
    return "# Replace the save points of included files.\n" + "".join(f"save {point}\n" for point in ['""', *points])
