---
# Mutants that may survive tests/mutation/run.py, because they do not change observable behaviour or only tests with a real server detect them.
# An entry matches by file, by the exact text of the source line, and by the description of the mutation.
- file: plugins/module_utils/cache/key_patterns.py
  line: return self.names[(found.lastindex or 1) - 1] if found else None
  mutation: 1 -> 2
  reason: Every family is a regex group, so lastindex is always set and the fallback is unused. Tests cover the subtraction.
- file: plugins/module_utils/citus/server/settings.py
  line: '"work_mem": _format_megabytes(min(64, max(4, total // 4 // max(1, clients // 4)))),'
  mutation: 1 -> 2
  reason: A node allows at least 171 connections, so the lower bound is never used.
- file: plugins/module_utils/citus/server/settings.py
  line: MIN_POOL_SIZE, MAX_INTERNAL_CONNECTIONS = 20, 1000
  mutation: 1000 -> 1001
  reason: Integer division by 8, 16, 32 and so on gives the same result for both values.
- file: plugins/module_utils/citus/server/settings.py
  line: return minor >= PLUGIN_LIST_SINCE[major] if major in PLUGIN_LIST_SINCE else major > max(PLUGIN_LIST_SINCE)
  mutation: '> -> >='
  reason: The largest version is in the mapping, so it never reaches this comparison.
- file: plugins/module_utils/citus/tables/plan.py
  line: 'if other and same and head != groups[name].head and other > name:'
  mutation: '> -> >='
  reason: The first table of another group is never the table itself.
- file: plugins/module_utils/host/endpoint.py
  line: 'tls: bool = False'
  mutation: False -> True
  reason: No code reads this default.
- file: plugins/module_utils/redis/configuration.py
  line: words = line.split(None, 1)
  mutation: 1 -> 2
  reason: Only the first word is used.
- file: plugins/module_utils/redis/configuration.py
  line: yield line.split(None, 1)[0].lower(), None, line
  mutation: 1 -> 2
  reason: Only the first word is used.
- file: plugins/module_utils/redis/topology.py
  line: TIMEOUT = 2
  mutation: 2 -> 3
  reason: The exact timeout is arbitrary.
- file: plugins/module_utils/redis/topology.py
  line: 'with ThreadPoolExecutor(max_workers=16) as pool:'
  mutation: 16 -> 17
  reason: The number of threads does not affect the result.
- file: plugins/plugin_utils/cache/formatting.py
  line: return f"{min(percent, 99.9) if part < total else percent:.{0 if percent in (0, 100) else 1}f} %"
  mutation: < -> <=
  reason: If part equals whole, no decimals are shown, and 99.9 rounds to 100.
- file: plugins/plugin_utils/cache/report_html.py
  line: autoescape=True, trim_blocks=True, lstrip_blocks=True, undefined=jinja2.StrictUndefined
  mutation: True -> False
  reason: trim_blocks and lstrip_blocks only affect whitespace between tags. The test with malicious keys covers autoescape.
- file: plugins/plugin_utils/cache/report_html.py
  line: width = 100 * family.bytes / (database.bytes or 1)
  mutation: 1 -> 2
  reason: If the total is 0 bytes, every part is 0 too.
- file: plugins/plugin_utils/doctor/findings/database.py
  line: left = (database.expires or 0) - _get_time(case, host)
  mutation: 0 -> 1
  reason: Without an expiry time, both fallbacks are decades in the past.
- file: plugins/plugin_utils/doctor/findings/performance.py
  line: mean = state.info.get_int("total_net_output_bytes") / commands if commands else 0
  mutation: 0 -> 1
  reason: The mean is unused if there were no commands.
- file: plugins/plugin_utils/doctor/findings/persistence.py
  line: 'if (microseconds := state.later.get_int("latest_fork_usec", 0)) > case.limits.fork_ms * 1000:'
  mutation: 0 -> 1
  reason: Both fallbacks are far below the fork time limit.
- file: plugins/plugin_utils/doctor/findings/replication.py
  line: behind = (primary or Info()).get_int("master_repl_offset", 0) - info.get_int("slave_repl_offset", 0)
  mutation: 0 -> 1
  reason: One byte is negligible compared with the replication lag limit.
- file: plugins/plugin_utils/doctor/findings/replication.py
  line: seconds = state.later.get_int("master_link_down_since_seconds", -1)
  mutation: 1 -> 2
  reason: Any negative value means unknown.
- file: plugins/plugin_utils/doctor/variables.py
  line: 'if validation.parse_integer_or_default(seconds, 1) < 1:'
  mutation: 1 -> 2
  reason: Type validation reports non-numeric values. A test covers the limit.
- file: plugins/plugin_utils/doctor/variables.py
  line: seconds = declared.values.get("doctor_timeout", 1)
  mutation: 1 -> 2
  reason: Both defaults are valid.
- file: plugins/plugin_utils/host/names.py
  line: return False
  mutation: return None
  reason: Callers only test the result for truth.
- file: plugins/plugin_utils/redis/rules.py
  line: 'if series < (8, 0) or threads == 1 or 3 * threads <= clients + 64:'
  mutation: 1 -> 2
  reason: The minimum maxclients is enough for both one and two threads.
- file: plugins/plugin_utils/cache/data/baseline.yml
  line: 'jitter: 10'
  mutation: 10 -> 11
  reason: The exact jitter is arbitrary. The cache warming tests check that jitter is applied.
- file: plugins/module_utils/redis/restore/risks.py
  line: >-
    when = " at the requested time" if spec.backup.moment else ""
  mutation: negate condition
  reason: It changes only the wording of the refusal.
- file: plugins/module_utils/redis/cluster/steps.py
  line: >-
    f"Node {self.node_id[:8]} ({self.node}), the primary for {format_ranges(self.slots)} of {spec.name}, "
  mutation: 8 -> 9
  reason: It changes only how much of a node ID the refusal shows.
- file: plugins/module_utils/citus/membership.py
  line: >-
    f"{member.host} lacks {len(missing)} of its {len(expected)} shards, including {', '.join(missing[:5])}. "
  mutation: 5 -> 6
  reason: It changes only how many shards the refusal lists as examples.
