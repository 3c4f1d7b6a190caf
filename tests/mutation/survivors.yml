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
- file: plugins/module_utils/citus/restore/steps.py
  line: >-
    f"{self.host} has {disk.free >> 20} MiB free next to {disk.data_dir}, but the restore needs "
  mutation: 20 -> 21
  reason: It changes only a size that the refusal shows.
- file: plugins/module_utils/citus/restore/steps.py
  line: >-
    f"{needed >> 20} MiB.",
  mutation: 20 -> 21
  reason: It changes only a size that the refusal shows.
- file: plugins/module_utils/host/safety.py
  line: >-
    Spec_contra = TypeVar("Spec_contra", contravariant=True)
  mutation: True -> False
  reason: Only the type checker uses the variance.
- file: plugins/module_utils/host/safety.py
  line: >-
    State_contra = TypeVar("State_contra", contravariant=True)
  mutation: True -> False
  reason: Only the type checker uses the variance.
- file: plugins/module_utils/host/safety.py
  line: >-
    Target_contra = TypeVar("Target_contra", contravariant=True)
  mutation: True -> False
  reason: Only the type checker uses the variance.
- file: plugins/module_utils/redis/cluster/failover.py
  line: >-
    f"the primary of {self.replica} ({primary or 'address unknown'}) does not respond. A forced failover "
  mutation: or -> and
  reason: It changes only the wording of the refusal.
- file: plugins/module_utils/redis/cluster/risks.py
  line: >-
    f"{replica} uses {format_size(view.memory + view.overhead)}, but its maxmemory is "
  mutation: '+ -> -'
  reason: It changes only a size that the refusal shows.
- file: plugins/module_utils/redis/cluster/risks.py
  line: >-
    if source.evicted and 0 < before * (1 - CAPACITY_TOLERANCE) <= view.maxmemory / (slots + received):
  mutation: 0 -> 1
  reason: No server works with a maxmemory of one byte per slot.
- file: plugins/module_utils/redis/data_sets.py
  line: >-
    return copy.has_data and 2 * (source.keys + source.expired) < max(copy.keys, 1)
  mutation: 1 -> 2
  reason: An even number is below 1 exactly if it is below 2.
- file: plugins/module_utils/redis/instance/replication_risks.py
  line: >-
    if not spec.deployment or not state.view:
  mutation: or -> and
  reason: The callers have a deployment, and without a view no peer has data.
- file: plugins/module_utils/redis/instance/replication_risks.py
  line: >-
    return False
  mutation: return None
  reason: The callers only test the result for truth.
- file: plugins/module_utils/redis/instance/replication_risks.py
  line: >-
    return spec.deployment.hosts.get(endpoint, endpoint) if spec.deployment and endpoint else endpoint
  mutation: and -> or
  reason: The callers have a deployment, and a missing endpoint is returned unchanged either way.
- file: plugins/module_utils/redis/instance/setting_risks.py
  line: >-
    if used > limit
  mutation: '> -> >='
  reason: It changes only the wording of the refusal.
- file: plugins/module_utils/redis/instance/setting_risks.py
  line: >-
    remedy = f"Set maxmemory to at least {(int(used / FULL_RATIO) >> 20) + 2}mb in redis_config"
  mutation: 2 -> 3
  reason: The suggested limit is 1 MB higher, and still sufficient.
- file: plugins/module_utils/redis/instance/setting_risks.py
  line: >-
    if limit < EMPTY_SERVER_BYTES:
  mutation: '< -> <='
  reason: It changes only the wording of the refusal.
- file: plugins/module_utils/redis/instance/setting_risks.py
  line: >-
    if limit < EMPTY_SERVER_BYTES:
  mutation: negate condition
  reason: It changes only the wording of the refusal.
- file: plugins/module_utils/redis/instance/setting_risks.py
  line: >-
    "keys with a TTL would be evicted, and then writes would fail"
  mutation: negate condition
  reason: It changes only the wording of the refusal.
- file: plugins/module_utils/redis/instance/setting_risks.py
  line: >-
    if scope == 1
  mutation: 1 -> 2
  reason: It changes only the wording of the refusal.
- file: plugins/module_utils/redis/instance/setting_risks.py
  line: >-
    if scope == 1
  mutation: '== -> !='
  reason: It changes only the wording of the refusal.
- file: plugins/module_utils/redis/instance/setting_risks.py
  line: >-
    f"A failure would then lose {'more writes' if data_files.is_persistent(new) else 'all keys'}.",
  mutation: negate condition
  reason: It changes only the wording of the refusal.
- file: plugins/module_utils/redis/removal/risks.py
  line: >-
    return ""
  mutation: return None
  reason: The callers only test the result for truth.
- file: plugins/module_utils/redis/removal/risks.py
  line: >-
    return False
  mutation: return None
  reason: The callers only test the result for truth.
- file: plugins/module_utils/redis/removal/risks.py
  line: >-
    others = f"its primary has only {primary.keys} keys" if primary.is_reachable else "no primary responds"
  mutation: negate condition
  reason: It changes only the wording of the refusal.
- file: plugins/module_utils/redis/start_guard/decision.py
  line: >-
    return False
  mutation: return None
  reason: The callers only test the result for truth.
- file: plugins/plugin_utils/citus/data_safety.py
  line: >-
    return "provision the Citus nodes"
  mutation: return None
  reason: It changes only the description of a step that is assessed but never shown.
- file: plugins/plugin_utils/citus/data_safety.py
  line: >-
    return "run a maintenance operation on the Citus nodes"
  mutation: return None
  reason: It changes only the description of a step that is assessed but never shown.
- file: plugins/plugin_utils/redis/start_risks.py
  line: >-
    if len(candidates) > 1:
  mutation: 1 -> 2
  reason: It changes only the wording of the refusal.
- file: plugins/plugin_utils/redis/start_risks.py
  line: >-
    if len(candidates) > 1:
  mutation: '> -> >='
  reason: It changes only the wording of the refusal.
- file: plugins/plugin_utils/redis/start_risks.py
  line: >-
    if len(candidates) > 1:
  mutation: negate condition
  reason: It changes only the wording of the refusal.
