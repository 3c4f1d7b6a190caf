"""Measure the overhead of TLS. redis-benchmark runs on the primary's host, so network latency cannot hide it."""

import csv
import statistics
import sys

import provisioners

sys.path.insert(0, str(provisioners.ROOT / "tests/support"))

import instances  # noqa: E402 - needs sys.path

COMMANDS, REQUESTS = ("SET", "GET"), 200_000
PAGE = provisioners.ROOT / "docs/concepts/performance.md"
BEGIN, END = "<!-- written by bench/tls.py -->\n", "<!-- end of what bench/tls.py writes -->"


def measure_tls_overhead(deployments, repeat):
    """Benchmark the deployments alternately, and return the medians as [{contender, command, per_second, p99_ms}]."""
    results, primaries = {}, {}
    for each in deployments:
        members = instances.read_instances(provisioners.INVENTORY / f"{each.slug}.yml")
        [primaries[each.name]] = instances.list_primaries(members)
    for turn in range(repeat):
        print(f"{f'{REQUESTS} requests, {turn + 1} of {repeat}':<44}", end="", flush=True)
        for name, primary in primaries.items():
            for command, samples in _run_benchmark(primary).items():
                results.setdefault((name, command), []).append(samples)
                print(f"  {name} {command} {samples[0]:.0f}/s", end="", flush=True)
        print(flush=True)
    return [
        {
            "contender": name,
            "command": command,
            "per_second": round(statistics.median(each for each, _p99 in samples)),
            "p99_ms": round(statistics.median(p99 for _each, p99 in samples), 3),
        }
        for (name, command), samples in results.items()
    ]


def _run_benchmark(primary):
    """Run redis-benchmark with 50 clients, and return {command: (requests per second, p99 latency in ms)}."""
    arguments = ["redis-benchmark", "-h", primary.address, "-p", primary.port, "-a", primary.vars["redis_password"]]
    arguments += ["--user", primary.user] if primary.user else []
    arguments += [
        "--tls",
        "--cacert",
        f"/etc/ssl/cistern-redis/{primary.vars['redis_deployment']}/ca.crt",
    ] * primary.requires_tls
    arguments += ["-n", REQUESTS, "-r", 100_000, "-d", 100, "-t", ",".join(COMMANDS).lower(), "--csv"]
    output = primary.host.check_output(" ".join(["%s"] * len(arguments)), *map(str, arguments))
    rows = csv.DictReader(line for line in output.splitlines() if line.startswith('"'))
    return {row["test"]: (float(row["rps"]), float(row["p99_latency_ms"])) for row in rows}


def update_docs_table(results, caption):
    """Update the table in docs/concepts/performance.md. `caption` is the line below it."""
    names = list(dict.fromkeys(each["contender"] for each in results))
    lines = [f"| 50 clients | {' | '.join(names)} |", "|---|" + "---:|" * len(names)]
    for command in COMMANDS:
        command_results = [each for each in results if each["command"] == command]
        lines.append(
            f"| {command} requests/s | {' | '.join(format(each['per_second'], ',') for each in command_results)} |"
        )
        lines.append(
            f"| {command} p99 latency | {' | '.join(str(each['p99_ms']) + ' ms' for each in command_results)} |"
        )
    before, _begin, rest = PAGE.read_text(encoding="utf-8").partition(BEGIN)
    text = "\n".join([*lines, "", caption, ""])
    PAGE.write_text(before + BEGIN + text + END + rest.partition(END)[2], encoding="utf-8")
