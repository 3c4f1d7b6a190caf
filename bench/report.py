"""Format benchmark results as JSON, for the terminal, and for docs/concepts/performance.md."""

import datetime
import importlib.metadata
import os
import platform
import re
import statistics
import subprocess

import provisioners
import tls

CASES = {"first": "first run", "unchanged": "no change", "change": "one setting changed"}
PEER = "geerlingguy.redis"
# {key in results.json: the ansible.cfg of those runs}
CONFIGURATIONS = {"runs": "tuned", "defaults": "default"}
# For each configuration, {case: the largest fraction of the peer's time that Cistern may take on LIMITED_HOSTS hosts}
LIMITS = {
    "runs": {"unchanged": 0.6, "change": 0.95, "first": 1.45},
    "defaults": {"unchanged": 0.7, "change": 0.95, "first": 1.3},
}
LIMITED_HOSTS = 4
# The samples of a first run, each on new hosts.
FIRST_RUNS = 3
# An unchanged site.yml, as a multiple of a ping.
SITE_LIMIT = 3.5
# An unchanged run of Citus with high availability, as a multiple of a run without it on as many hosts.
HA_LIMIT = 1.3
# {kind: (the provisioner that its unchanged run on three hosts is compared with, label, label of that baseline)}
KINDS = {
    "Sentinel": ("Cistern", "Sentinel", "standalone Redis"),
    "TLS": ("Sentinel", "Sentinel, TLS, ACL users and firewall", "plain Sentinel"),
    "Citus": ("Cistern", "Citus", "standalone Redis"),
}
LEGEND = "Median time in seconds. In parentheses: Cistern's time divided by that time. `*`: the server was restarted."
PAGE = provisioners.ROOT / "docs/concepts/performance.md"
BEGIN, END = "<!-- written by `make bench` -->\n", "<!-- end of what `make bench` writes -->"


def collect_results(benches, sizes, repeat, elapsed_seconds):
    """Return the content of results.json. `benches` maps runs, defaults, three, site and ha to a Bench."""
    bench = benches["runs"]
    with open("/proc/meminfo", encoding="utf-8") as file:
        memory = int(re.search(r"MemTotal:\s+(\d+)", file.read()).group(1)) // 1024
    pyinfra_version = subprocess.run(
        [provisioners.BENCH / ".venv" / "bin" / "pyinfra", "--version"], capture_output=True, text=True
    )
    return {
        "date": datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%d"),
        "minutes": round(elapsed_seconds / 60, 1),
        "machine": {"cores": os.cpu_count(), "memory_mb": memory},
        "versions": {
            "python": platform.python_version(),
            "ansible-core": importlib.metadata.version("ansible-core"),
            "pyinfra": pyinfra_version.stdout.strip().rpartition("v")[2],
        },
        "repeat": repeat,
        "hosts": sizes,
        "contenders": [each.name for each in bench.participants],
        **{name: summarize_runs(each) for name, each in benches.items()},
        "answers": benches["three"].answers,
        "restarts_servers": sorted(list(pair) for pair in bench.restarted),
    }


def summarize_runs(bench):
    """Return [{contender, hosts, case, median, seconds}] for one Bench."""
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


def index_medians(data, key="runs"):
    return {(run["contender"], run["hosts"], run["case"]): run["median"] for run in data.get(key, [])}


def compare_three_host_setups(data):
    """Yield (kind, baseline seconds, seconds) for each kind of unchanged run on three hosts."""
    median = index_medians(data, "three")
    for kind, (baseline, *_labels) in KINDS.items():
        pair = [median.get((name, 3, "unchanged")) for name in (baseline, kind)]
        if all(pair):
            yield (kind, *pair)


def build_rows(data):
    """Yield the heading and the rows of the main table, as lists of strings."""
    restarts = {tuple(pair) for pair in data["restarts_servers"]}
    yield ["Hosts", "Run", "ansible.cfg", *data["contenders"]]
    measured = dict.fromkeys((key, run["hosts"]) for key in CONFIGURATIONS for run in data.get(key, []))
    for key, count in measured:
        median = index_medians(data, key)
        for case, title in CASES.items():
            row = [str(count), title, CONFIGURATIONS[key]]
            for name in data["contenders"]:
                seconds = median.get((name, count, case))
                cistern = median.get(("Cistern", count, case))
                if seconds is None:
                    row.append("-")
                    continue
                text = f"{seconds:.1f}" + ("*" if (name, case) in restarts else "")
                row.append(text if name == "Cistern" or cistern is None else f"{text} ({cistern / seconds:.2f})")
            yield row


def format_markdown(data):
    """Return the generated section of docs/concepts/performance.md."""
    lines = ["| " + " | ".join(row) + " |" for row in build_rows(data)]
    lines.insert(1, "|---:|---|---|" + "---:|" * len(data["contenders"]))
    machine, versions = data["machine"], data["versions"]
    lines += [
        "",
        LEGEND,
        f"Measured on {data['date']}, with the controller and all hosts on one machine ({machine['cores']} cores, "
        f"{machine['memory_mb'] / 1024:.0f} GB); "
        + ", ".join(f"{name} {version}" for name, version in versions.items())
        + f". Rounds: {data['repeat']} ({min(data['repeat'], FIRST_RUNS)} for first runs).",
    ]
    return "\n".join(lines) + "\n"


def save_and_print_results(data, path, is_complete):
    """Save the results to `path` and print the table.

    With `is_complete`, update the first table of docs/concepts/performance.md. Measuring TLS updates its table there.
    """
    provisioners.write_json(path, data)
    table = list(build_rows(data))
    widths = [max(len(row[column]) for row in table) for column in range(len(table[0]))]
    print()
    for row in table:
        print(
            "  ".join(
                text.ljust(width) if column in (1, 2) else text.rjust(width)
                for column, (text, width) in enumerate(zip(row, widths, strict=True))
            )
        )
    print(f"\n{LEGEND}")
    print(f"Finished in {data['minutes']} minutes. All timings are in {path.relative_to(provisioners.ROOT)}.")
    if is_complete:
        before, _begin, rest = PAGE.read_text().partition(BEGIN)
        PAGE.write_text(before + BEGIN + format_markdown(data) + END + rest.partition(END)[2])
    if data["answers"]:
        [ratio] = [other / baseline for kind, baseline, other in compare_three_host_setups(data) if kind == "TLS"]
        tls.update_docs_table(
            data["answers"],
            f"An unchanged run on 3 hosts takes {ratio:.2f} times as long with TLS. Medians of {data['repeat']} "
            f"rounds, measured on {data['date']} with {data['machine']['cores']} cores shared by clients and servers.",
        )


def compute_peer_ratios(data):
    """Yield (description, ratio, limit) for each comparison with PEER that was measured."""
    for key, configuration in CONFIGURATIONS.items():
        median = index_medians(data, key)
        for case, limit in LIMITS[key].items():
            reference, peer = (median.get((name, LIMITED_HOSTS, case)) for name in ("Cistern", PEER))
            if reference and peer:
                label = f"{LIMITED_HOSTS} hosts, {configuration} ansible.cfg, {CASES[case]}: Cistern vs. {PEER}"
                yield label, reference / peer, limit


def compute_setup_ratios(data):
    """Yield (description, ratio, limit or None) for each measured comparison that the main table lacks."""
    for kind, reference, other in compare_three_host_setups(data):
        yield f"3 hosts, no change: {KINDS[kind][1]} vs. {KINDS[kind][2]}", other / reference, None
    median = index_medians(data, "site")
    if ("site", 8, "unchanged") in median:
        ratio = median["site", 8, "unchanged"] / median["ping", 8, "unchanged"]
        yield "Lab, no change: site.yml vs. ping", ratio, SITE_LIMIT
    with_ha, without_ha = (
        index_medians(data, "ha").get((name, 4, "unchanged")) for name in ("Citus HA", "Citus plain")
    )
    if with_ha and without_ha:
        yield "4 hosts, no change: Citus with vs. without high availability", with_ha / without_ha, HA_LIMIT


def check_limits(data):
    """Print the ratios, and return whether all measured ones are within their limits."""
    is_within_limits = True
    for label, ratio, limit in (*compute_peer_ratios(data), *compute_setup_ratios(data)):
        print(f"{label}: {ratio:.2f}" + (f" (limit {limit})" if limit else ""))
        is_within_limits = is_within_limits and (limit is None or ratio <= limit)
    if PEER not in data["contenders"]:
        print(f"The limits relative to {PEER} were not checked. Set BENCH_PEERS to a directory that contains it.")
    return is_within_limits
