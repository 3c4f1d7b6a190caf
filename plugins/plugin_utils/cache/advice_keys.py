"""Derive recommendations from key statistics: TTLs, unknown keys, large values and types."""

from .formatting import format_count, format_duration, format_percentage, format_quantity, format_size

THRESHOLDS = {
    "without_ttl_ratio": 0.01,  # of the keys of a family
    "over_ttl_ratio": 0.01,
    "unknown_share": 0.01,  # of all keys
    "big_bytes": 100 << 10,
    "mean_bytes": 10 << 10,
    "collection_bytes": 1 << 20,
}


def build_key_recommendations(report, limits):
    for database in report["databases"]:
        where = f" in database {database['db']}" if len(report["databases"]) > 1 else ""
        yield from _check_key_family_ttls_and_types(database, where, limits)
        yield from _check_keys_without_family(database, where, limits)
        yield from _check_key_sizes(database, where, limits)


def _make_finding(name, severity, title, evidence, do):
    return {"id": name, "severity": severity, "title": title, "evidence": evidence, "actions": do, "host": ""}


def _format_example_key(family, violation):
    samples = family["samples"].get(violation, [])
    return f", such as {samples[0]}" if samples else ""


def _check_key_family_ttls_and_types(database, where, limits):
    with_keys = {name: family for name, family in database["families"].items() if family["keys"]}
    without, over, types = [], [], []
    for name, family in with_keys.items():
        keys = family["keys"]
        if family["without_ttl"] > limits["without_ttl_ratio"] * keys:
            text = (
                f"{format_count(family['without_ttl'])} of {format_count(keys)} "
                f"({format_percentage(family['without_ttl'], keys)})"
            )
            without.append(f"{name}: {text}{_format_example_key(family, 'without_ttl')}")
        if family["over_ttl"] > limits["over_ttl_ratio"] * keys:
            text = (
                f"{format_count(family['over_ttl'])} of {format_count(keys)} have a TTL above "
                f"{format_duration(family['ttl'])}"
            )
            over.append(f"{name}: {text}{_format_example_key(family, 'over_ttl')}")
        if family["wrong_type"]:
            kinds = ", ".join(
                f"{format_count(n)} {kind}" for kind, n in family["types"].items() if kind != family["type"]
            )
            types.append(f"{name}: {kinds} instead of {family['type']}{_format_example_key(family, 'wrong_type')}")
    if without:
        do = [
            "Write each key and its TTL in one command: SET key value EX seconds.",
            "SET without EX removes the existing TTL of a key.",
            "Delete the existing keys: playbooks/cache_invalidate.yml -e cache_family=<name>.",
        ]
        yield _make_finding("ttl_missing", "high", f"Keys{where} never expire and leak memory", without, do)
    if over:
        do = [
            "Make the application read its TTLs from the CACHE_* variables that playbooks/app_env.yml writes to .env.",
            "If the longer TTL is intended, update cache_ttls.",
        ]
        yield _make_finding("ttl_over", "medium", f"Keys{where} have a longer TTL than the policy allows", over, do)
    if types:
        do = ["Use one type per family, or set type: any in cache_families. Commands fail on keys of the wrong type."]
        yield _make_finding("types", "medium", f"Keys{where} do not have the type that the policy declares", types, do)


def _check_keys_without_family(database, where, limits):
    unknown = database["unknown"]
    if not unknown["keys"] or unknown["keys"] <= limits["unknown_share"] * database["keys"]:
        return
    keys = (
        f"{format_quantity(unknown['keys'], 'key')} ({format_percentage(unknown['keys'], database['keys'])}, "
        f"{format_size(unknown['bytes'])})"
    )
    evidence = [f"{keys}, {format_count(unknown['without_ttl'])} of them without a TTL"]
    evidence += [f"{format_count(each['keys'])} like {each['pattern']}" for each in unknown["patterns"][:3]]
    do = [
        "Add the missing families to cache_families, with their TTLs.",
        "Delete keys left by old releases, and give other applications their own deployment.",
    ]
    yield _make_finding("unknown", "medium", f"Keys{where} belong to no family", evidence, do)


def _check_key_sizes(database, where, limits):
    parts = {**database["families"], "no family": database["unknown"]}
    values, unbounded = [], []
    for name, part in parts.items():
        if not part["keys"]:
            continue
        mean, largest = part["bytes"] / part["keys"], part["biggest"][0]
        if largest["bytes"] >= limits["big_bytes"] or mean >= limits["mean_bytes"]:
            values.append(
                f"{name}: {largest['key']} uses {format_size(largest['bytes'])}, and the mean is {format_size(mean)}"
            )
        kinds = set(part.get("types", {})) - {"string"}
        if kinds and largest["bytes"] >= limits["collection_bytes"] and part["without_ttl"]:
            unbounded.append(
                f"{name}: {largest['key']} uses {format_size(largest['bytes'])} ({', '.join(sorted(kinds))})"
            )
    if values:
        do = [
            "Cache only the fields that are needed, use smaller pages, and prefer JSON to pickle.",
            "Compress large values, for example with zstd. This saves memory and bandwidth but costs CPU time.",
        ]
        yield _make_finding(
            "big_values", "medium", f"Large values{where} are slow to serialize and transfer", values, do
        )
    if unbounded:
        do = [
            "Limit the size of collections when writing: LTRIM, ZREMRANGEBYRANK, XADD MAXLEN.",
            "Set a TTL on the key, so that it is rebuilt periodically.",
        ]
        yield _make_finding("leak", "high", f"Collections{where} grow without limit", unbounded, do)
