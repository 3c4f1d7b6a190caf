"""The numbers of a bench as JSON, as a table on the terminal, and as the table of docs/performance.md."""

import datetime
import importlib.metadata
import os
import platform
import re
import statistics
import subprocess

import contenders as field
import tls

CASES = {"first": "first run", "unchanged": "unchanged", "change": "one directive"}
PEER = "geerlingguy.redis"
# {case: the largest fraction of the peer's time that Cistern may take on LIMITED_HOSTS hosts}
LIMITS = {"unchanged": 0.35, "change": 0.5, "first": 0.95}
LIMITED_HOSTS = 4
# An unchanged site.yml, as a multiple of a ping.
SITE_LIMIT = 3.0
# {kind: (the contender that its unchanged run on three hosts is compared with, description)}
KINDS = {
    "Sentinel": ("Cistern", "under Sentinel: of 3 servers of their own"),
    "TLS": ("Sentinel", "under Sentinel, TLS, users and firewall: of the same without"),
    "Citus": ("Cistern", "with Citus: of 3 servers of Redis"),
}
PAGE = field.ROOT / "docs" / "performance.md"
BEGIN, END = "<!-- written by `make bench` -->\n", "<!-- end of what `make bench` writes -->"


def results(benches, sizes, repeat, took):
    """Everything that was measured, and on what; `benches` are {runs, three, many, site}."""
    bench = benches["runs"]
    with open("/proc/meminfo", encoding="utf-8") as file:
        memory = int(re.search(r"MemTotal:\s+(\d+)", file.read()).group(1)) // 1024
    shown = subprocess.run([field.BENCH / ".venv" / "bin" / "pyinfra", "--version"], capture_output=True, text=True)
    return {
        "date": datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%d"),
        "minutes": round(took / 60, 1),
        "machine": {"cores": os.cpu_count(), "memory_mb": memory},
        "versions": {
            "python": platform.python_version(),
            "ansible-core": importlib.metadata.version("ansible-core"),
            "pyinfra": shown.stdout.strip().rpartition("v")[2],
        },
        "repeat": repeat,
        "hosts": sizes,
        "contenders": [each.name for each in bench.everyone],
        **{name: runs(each) for name, each in benches.items()},
        "answers": benches["three"].answers,
        "restarts_servers": sorted(list(pair) for pair in bench.restarted),
    }


def runs(bench):
    """What one bench measured."""
    return [
        {
            "contender": name,
            "hosts": count,
            "case": case,
            "median": round(statistics.median(seconds), 3),
            "seconds": [round(each, 3) for each in seconds],
        }
        for (name, count, case), seconds in bench.seconds.items()
    ]


def medians(found, key="runs"):
    return {(run["contender"], run["hosts"], run["case"]): run["median"] for run in found[key]}


def of_three(found):
    """Yield (kind, seconds of an unchanged run of three that it is held against, seconds of three of the kind)."""
    median = medians(found, "three")
    for kind, (beside, _text) in KINDS.items():
        pair = [median.get((name, 3, "unchanged")) for name in (beside, kind)]
        if all(pair):
            yield (kind, *pair)


def rows(found):
    """The table: seconds, and in brackets how much of that Cistern needs."""
    median = medians(found)
    restarts = {tuple(pair) for pair in found["restarts_servers"]}
    yield ["hosts", "run", *found["contenders"]]
    for count in found["hosts"]:
        for case, title in CASES.items():
            row = [str(count), title]
            for name in found["contenders"]:
                seconds = median.get((name, count, case))
                own = median.get(("Cistern", count, case))
                if seconds is None:
                    row.append("-")
                    continue
                text = f"{seconds:.1f}" + ("*" if (name, case) in restarts else "")
                row.append(text if name == "Cistern" or own is None else f"{text} ({own / seconds:.2f})")
            yield row


def markdown(found):
    """The part of docs/performance.md that this command owns."""
    lines = ["| " + " | ".join(row) + " |" for row in rows(found)]
    lines.insert(1, "|---:|---|" + "---:|" * len(found["contenders"]))
    machine, versions = found["machine"], found["versions"]
    lines += [
        "",
        "Seconds, the median; in brackets Cistern's time as a part of it; `*`: the server was restarted.",
        *lines_of_three(found),
        *lines_of_ratios(found),
        f"{found['date']}, {machine['cores']} cores, {machine['memory_mb'] / 1024:.0f} GB, "
        "controller and hosts on this one machine; "
        + ", ".join(f"{name} {version}" for name, version in versions.items())
        + f"; {found['repeat']} rounds, first runs {-(-found['repeat'] // 3)}.",
    ]
    return "\n".join(lines) + "\n"


def lines_of_three(found):
    told = [f"{other:.1f} s {KINDS[kind][1].partition(':')[0]}" for kind, _own, other in of_three(found)]
    own = [own for _kind, own, _other in of_three(found)]
    return [f"An unchanged run on 3 hosts takes {own[0]:.1f} s; {', '.join(told)}.", ""] if told else []


def lines_of_ratios(found):
    rows = [f"| {what} | {ratio:.2f} | {limit or '-'} |" for what, ratio, limit in ratios(found)]
    return (
        ["| an unchanged run where nothing else is said | ratio | limit |", "|---|---:|---:|", *rows, ""]
        if rows
        else []
    )


def write(found, path, whole):
    """Print the table, keep the numbers. A whole run goes into docs/performance.md, what TLS costs into its page."""
    field.write_json(path, found)
    table = list(rows(found))
    widths = [max(len(row[column]) for row in table) for column in range(len(table[0]))]
    print()
    for row in table:
        print(
            "  ".join(
                text.ljust(width) if column == 1 else text.rjust(width)
                for column, (text, width) in enumerate(zip(row, widths, strict=True))
            )
        )
    print("\nSeconds, the median; in brackets Cistern's time as a part of it; *: the server was restarted.")
    print(f"{found['minutes']} minutes; all times are in {path.relative_to(field.ROOT)}")
    if whole:
        before, _begin, rest = PAGE.read_text().partition(BEGIN)
        PAGE.write_text(before + BEGIN + markdown(found) + END + rest.partition(END)[2])
    if found["answers"]:
        [ratio] = [other / own for kind, own, other in of_three(found) if kind == "TLS"]
        tls.write(
            found["answers"],
            f"An unchanged run on 3 hosts takes {ratio:.2f} of one without. {found['date']}, "
            f"{found['machine']['cores']} cores for clients and servers; medians of {found['repeat']} rounds.",
        )


def ratios(found):
    """Yield (description, ratio, limit or None) for each comparison that was measured."""
    median = medians(found)
    for case, limit in LIMITS.items():
        own, peer = (median.get((name, LIMITED_HOSTS, case)) for name in ("Cistern", PEER))
        if own and peer:
            yield f"{LIMITED_HOSTS} hosts, {CASES[case]}: of {PEER}", own / peer, limit
    for kind, own, other in of_three(found):
        yield f"3 hosts, unchanged, {KINDS[kind][1]}", other / own, None
    median = medians(found, "site")
    if ("site", 8, "unchanged") in median:
        ratio = median["site", 8, "unchanged"] / median["ping", 8, "unchanged"]
        yield "site.yml on the lab, unchanged: of a ping", ratio, SITE_LIMIT
    median = medians(found, "many")
    if ("many", 32, "unchanged") in median:
        own, ping = (median[name, 32, "unchanged"] - median[name, 8, "unchanged"] for name in ("many", "ping"))
        yield "a host more, between 8 and 32: of what it adds to a ping", own / max(ping, 0.001), None


def accepted(found):
    """Print the ratios, and return whether all measured ones are within their limits."""
    fast = True
    for what, ratio, limit in ratios(found):
        print(f"{what}: {ratio:.2f}" + (f" (limit {limit})" if limit else ""))
        fast = fast and (limit is None or ratio <= limit)
    if PEER not in found["contenders"]:
        print(f"The limits relative to {PEER} were not checked. Set BENCH_PEERS to a directory that contains it.")
    return fast
