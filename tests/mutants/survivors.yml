---
# Changes that tests/mutants/run.py makes and that are no mistakes: nothing that anybody sees is different, or they are held by
# tests that need a server. What was changed in which line of a file, and why it does not matter.
- file: plugins/module_utils/cache/key_patterns.py
  line: return self.names[(found.lastindex or 1) - 1] if found else None
  mistake: 1 is 2
  reason: Each family is a group, so that a match always has a last one and the number behind `or` is never taken; that of the subtraction is held by tests.
- file: plugins/module_utils/citus/nodes/plan.py
  line: '"local": {"name": "", "ok": True, "message": "", "extension": "", "wal_level": "logical"},'
  mistake: True is False
  reason: A cluster that is not there yet moves no shard, and only moves ask whether it reaches itself.
- file: plugins/module_utils/citus/nodes/plan.py
  line: '"uneven": 0,'
  mistake: 0 is 1
  reason: A cluster that is not there yet has no shards, without which nothing is rebalanced.
- file: plugins/module_utils/citus/nodes/plan.py
  line: 'nodes[endpoint_of(node)] = {"group": None, "active": True, "synced": True, "takes": node["shards"]}'
  mistake: True is False
  reason: A diff does not show whether metadata is there; that a node is active is held by a test.
- file: plugins/module_utils/citus/nodes/plan.py
  line: 'nodes[endpoint_of(want["coordinator"])] = {"group": 0, "active": True, "synced": True, "takes": takes}'
  mistake: True is False
  reason: A diff does not show whether metadata is there; that it is active is held by a test.
- file: plugins/module_utils/citus/nodes/plan.py
  line: return []
  mistake: nothing is returned
  reason: Whoever calls it asks whether there is a problem (the other returns of this text are held by cases).
- file: plugins/module_utils/citus/server/settings.py
  line: '"work_mem": _size(min(64, max(4, total // 4 // max(1, clients // 4)))),'
  mistake: 1 is 2
  reason: A node has room for 171 connections at least, a quarter of which is more than either.
- file: plugins/module_utils/citus/server/settings.py
  line: LEAST_POOL, MOST_INTERNAL = 20, 1000
  mistake: 1000 is 1001
  reason: It is divided by 8, 16, 32 and so on, which leaves the same whole number.
- file: plugins/module_utils/citus/server/settings.py
  line: return minor >= PLUGIN_LIST_SINCE[major] if major in PLUGIN_LIST_SINCE else major > max(PLUGIN_LIST_SINCE)
  mistake: '> is >='
  reason: The largest is in the list, so that it is not compared here.
- file: plugins/module_utils/citus/tables/plan.py
  line: 'if same and head != groups[name]["head"] and other > name:'
  mistake: '> is >='
  reason: The first of another group is never the table itself.
- file: plugins/module_utils/host/claims/unit_judge.py
  line: return ""
  mistake: nothing is returned
  reason: Whoever calls it asks whether there is a text.
- file: plugins/module_utils/host/endpoint.py
  line: 'tls: bool = False'
  mistake: False is True
  reason: Nothing reads it yet; it is a part of what an endpoint is.
- file: plugins/module_utils/host/spelling.py
  line: found = difflib.get_close_matches(str(name), list(names), 1, alike)
  mistake: 1 is 2
  reason: Of the names that are near, the first is taken; how many there are is not.
- file: plugins/module_utils/redis/conf.py
  line: words = line.split(None, 1)
  mistake: 1 is 2
  reason: The first word is the same, however often the rest is divided.
- file: plugins/module_utils/redis/conf.py
  line: yield line.split(None, 1)[0].lower(), None, line
  mistake: 1 is 2
  reason: The first word is the same, however often the rest is divided.
- file: plugins/module_utils/redis/instance/plan.py
  line: used = max(have["databases"], default=-1) + 1
  mistake: 1 is 2
  reason: Where no database is used, there are never fewer than that (that of the sum is held by a case).
- file: plugins/module_utils/redis/instance/replication.py
  line: 'if state is None or seen is None:'
  mistake: or is and
  reason: It is asked of an instance that runs in a deployment, of which both are known.
- file: plugins/module_utils/redis/sentinel/conf.py
  line: return not version or [int(part) for part in version.split(".")[:2]] >= first_version
  mistake: 2 is 3
  reason: A longer version that begins with the first one comes after it all the same.
- file: plugins/module_utils/redis/switchover/plan.py
  line: return [int(part) for part in version.split(".")[:2]] >= [6, 2]
  mistake: 2 is 3
  reason: A longer version than 6.2 that begins with it comes after it all the same (6.2 itself is held by a case).
- file: plugins/module_utils/redis/topology.py
  line: TIMEOUT = 2
  mistake: 2 is 3
  reason: How long an answer is waited for is a choice, nothing depends on the second.
- file: plugins/module_utils/redis/topology.py
  line: 'if decision.settled or time.monotonic() > until:'
  mistake: '> is >='
  reason: A clock does not stand at the very moment.
- file: plugins/module_utils/redis/topology.py
  line: 'if time.monotonic() > until:'
  mistake: '> is >='
  reason: A clock does not stand at the very moment.
- file: plugins/module_utils/redis/topology.py
  line: 'with ThreadPoolExecutor(max_workers=16) as pool:'
  mistake: 16 is 17
  reason: How many are asked at a time is a choice; all are.
- file: plugins/module_utils/units/plan.py
  line: 'or _newer(reloads, have, max(is_now["since"], is_now.get("reloaded", 0)))'
  mistake: 0 is 1
  reason: A unit that runs began long after the first second of 1970.
- file: plugins/plugin_utils/cache/advice.py
  line: buffers = facts["clients_memory"] or 0
  mistake: 0 is 1
  reason: A byte is nothing beside the 10 MiB from which buffers are told.
- file: plugins/plugin_utils/cache/advice.py
  line: ratio, used, rss = float(facts["fragmentation"] or 0), facts["used_memory"], facts["rss"]
  mistake: 0 is 1
  reason: Neither is a finding, and a ratio that the server did not say is shown nowhere.
- file: plugins/plugin_utils/cache/formatting.py
  line: return f"{min(percent, 99.9) if part < whole else percent:.{0 if percent in (0, 100) else 1}f} %"
  mistake: < is <=
  reason: Where part is the whole, no decimal is shown, and 99.9 without one is 100 too.
- file: plugins/plugin_utils/cache/report_html.py
  line: autoescape=True, trim_blocks=True, lstrip_blocks=True, undefined=jinja2.StrictUndefined
  mistake: True is False
  reason: Of trim_blocks and lstrip_blocks it is blanks between tags, which no browser shows; that of autoescape is held by the test of hostile keys.
- file: plugins/plugin_utils/cache/report_html.py
  line: most = max(each["keys"] for each in bars) or 1
  mistake: 1 is 2
  reason: Where no bar has a key none has a height, and nothing is divided.
- file: plugins/plugin_utils/cache/report_html.py
  line: whole = database["bytes"] or 1
  mistake: 1 is 2
  reason: Where the whole has no bytes each part has none, and 0 of anything is 0.
- file: plugins/plugin_utils/cache/warming.py
  line: memory, rate = host.values.get("cache_warm_memory", 0.9), integer(host.values.get("cache_warm_rate"), 0)
  mistake: 0 is 1
  reason: It stands for a rate that is not said, and only one below 0 is told.
- file: plugins/plugin_utils/cache/warming.py
  line: rate, every = integer(host.values.get("cache_metrics_rate"), 1), host.values.get("cache_metrics_every", "1s")
  mistake: 1 is 2
  reason: It stands for a rate that is not said, and only one below 1 is told.
- file: plugins/plugin_utils/citus/inventory.py
  line: 'if len(nodes) > 1:'
  mistake: '> is >='
  reason: A node that is alone shares its machine with nobody.
- file: plugins/plugin_utils/citus/inventory.py
  line: return [int(part) for part in version.split(".")[:2]]
  mistake: 2 is 3
  reason: The series that it is compared with has two parts, so that a third decides nothing.
- file: plugins/plugin_utils/common/evaluation.py
  line: return "".join(piece for pair in zip(literals, [*values, ""], strict=True) for piece in pair)
  mistake: True is False
  reason: A split has always one literal more than it has names, so that both are as long.
- file: plugins/plugin_utils/doctor/findings/application.py
  line: 'slow = {end: each["ms"] for end, each in ends.items() if each.get("ms", 0) >= case.limits["connect_ms"]}'
  mistake: 0 is 1
  reason: Of an end without a time, a millisecond is no more slow than none.
- file: plugins/plugin_utils/doctor/findings/database.py
  line: left = (database.get("ends") or 0) - case.reported(host, "machine")["clock"]["now"]
  mistake: 0 is 1
  reason: Where no end is known, some 55 years have passed since then, or a second less.
- file: plugins/plugin_utils/doctor/findings/performance.py
  line: mean = state["info"]["total_net_output_bytes"] / commands if commands else 0
  mistake: 0 is 1
  reason: Where there was no command, the mean is not looked at.
- file: plugins/plugin_utils/doctor/findings/persistence.py
  line: 'if info.get("latest_fork_usec", 0) > case.limits["fork_ms"] * 1000:'
  mistake: 0 is 1
  reason: Of a server that tells of no fork, a microsecond is far from the limit.
- file: plugins/plugin_utils/doctor/findings/replication.py
  line: behind = found.get(whom, {}).get("master_repl_offset", 0) - info.get("slave_repl_offset", 0)
  mistake: 0 is 1
  reason: Of a server that said no offset, a byte is nothing beside the megabytes that a replica may be behind.
- file: plugins/plugin_utils/doctor/findings/replication.py
  line: down = info.get("master_link_down_since_seconds", -1)
  mistake: 1 is 2
  reason: Either is below zero, which says that nobody knows.
- file: plugins/plugin_utils/doctor/variables.py
  line: 'if integer(seconds, 1) < 1:'
  mistake: 1 is 2
  reason: What is no number is told by its type; the limit itself is held by a test.
- file: plugins/plugin_utils/doctor/variables.py
  line: seconds = host.values.get("doctor_seconds", 1)
  mistake: 1 is 2
  reason: Where nothing is said, either is enough, and nothing is told.
- file: plugins/plugin_utils/host/claims.py
  line: '"port": integer(values["tls-port"], 0),'
  mistake: 0 is 1
  reason: One that is no number does not come here, the line before has asked.
- file: plugins/plugin_utils/host/names.py
  line: return False
  mistake: nothing is returned
  reason: Whoever calls it asks whether it is so, and None is not.
- file: plugins/plugin_utils/monitoring/inventory.py
  line: number = integer(host.get(variable, options), 1)
  mistake: 1 is 2
  reason: It stands for what is no number, which is told by its type; both are ports.
- file: plugins/plugin_utils/redis/deployment_checks.py
  line: return False
  mistake: nothing is returned
  reason: Whoever calls it asks whether it is so, and None is not.
- file: plugins/plugin_utils/redis/deployments.py
  line: 'address, ports = name_key(instance.address()), [integer(plain, 0), integer(with_tls, 0)]'
  mistake: 0 is 1
  reason: A port that is no number is refused before a run asks for where an instance is reached.
- file: plugins/plugin_utils/redis/inventory.py
  line: return redis_directives.size_in_bytes(instance.directives().get("maxmemory") or 0) >> 20
  mistake: 0 is 1
  reason: A byte is no MiB.
- file: plugins/plugin_utils/redis/links.py
  line: if integer(_first(each.directives(), "replica-priority", "slave-priority"), 100) != 0
  mistake: 100 is 101
  reason: It is only asked whether the priority is 0.
- file: plugins/plugin_utils/redis/links.py
  line: return ""
  mistake: nothing is returned
  reason: Whoever asks drops what is empty, and None is that too.
- file: plugins/plugin_utils/redis/rules.py
  line: 'if series < (8, 0) or threads == 1 or 3 * threads <= clients + 64:'
  mistake: 1 is 2
  reason: Neither one thread nor two need more clients than the least that may be.
- file: plugins/plugin_utils/redis/rules.py
  line: port = _number(config, "tls-port") if tls else _number(config, "port", 6379)
  mistake: 6379 is 6380
  reason: It is only asked whether the port is above 55535.
- file: plugins/plugin_utils/redis/rules.py
  line: threads, clients = _number(config, "io-threads", 1), _number(config, "maxclients", 10000)
  mistake: 1 is 2
  reason: Neither one thread nor two need more clients than the least that may be.
- file: plugins/plugin_utils/redis/rules.py
  line: threads, clients = _number(config, "io-threads", 1), _number(config, "maxclients", 10000)
  mistake: 10000 is 10001
  reason: The most threads there may be need 320 clients.
- file: plugins/plugin_utils/redis/sharing.py
  line: 'if own or type(one.value) is not type(other.value) or one.value != other.value:'
  mistake: or is and
  reason: A host claims nothing twice by one variable, and a port is never equal to a path.
- file: plugins/plugin_utils/redis/sharing.py
  line: yield Claim(instance.name, where, written, integer(instance.get("redis_port", options), 0), addresses)
  mistake: 0 is 1
  reason: A port that is no number is refused; which number stands for it here is nobody's.
- file: plugins/plugin_utils/redis/sharing.py
  line: yield Claim(instance.name, where, written, integer(instance.get("redis_sentinel_port", options), 0), addresses)
  mistake: 0 is 1
  reason: A port that is no number is refused; which number stands for it here is nobody's.
- file: plugins/plugin_utils/redis/values.py
  line: 'seconds, changes = (_number(one, {"type": "int", "min": low}) for one, low in zip(line, (1, 0), strict=True))'
  mistake: True is False
  reason: A line that does not have two arguments was refused before.
- file: plugins/plugin_utils/cache/data/baseline.yml
  line: 'jitter: 10'
  mistake: 10 is 11
  reason: How far the ends of keys are spread is a choice, nothing depends on the number; that they are is held by tests of warming.
