"""Run a step under writes, and apply the checks that follow every step."""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import json
import os
import re
import time
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from urllib.parse import urlencode

import users
from content import Content
from doctor_run import RELAXED_THRESHOLDS
from stack import DELETE, REVERT, Machine, Run, Snapshot, Stack
from table import REFUSED, RESTART, SENTINEL_RESTART, Step
from users import User

# The unrelated deployment has this change pending during each operation.
PENDING_BACKUP = {"repository": "/var/backups/other", "password": "throw-away-of-the-other-repository"}
PENDING = {"other/other1": {"redis_host_config": {"hz": 77, "databases": 7}, "redis_backup": PENDING_BACKUP}}
BYSTANDER = "redis-other"
# A reload of the proxy closes connections, so one attempt can fail. The next one reconnects.
TOLERATED_FAILURES = 2
SETTLE_SECONDS = 180
# No revert drops these objects, so a repeated row finds them.
KEPT_DATA = ("table ", "extension ")
# Patroni's copies of the files from before the latest start.
OLD_COPY = re.compile(r" /etc/postgresql/\S+\.backup: ")
# Facts that the servers change by themselves, or that depend on which one is the primary.
VOLATILE = re.compile(
    r": (replicaof|slaveof)\b"
    r"|: sentinel (monitor|known-\w+|\w+-epoch) "
    r"|: (setting )?(primary_conninfo|primary_slot_name|synchronous_standby_names|restore_command|recovery_target\w*)\b"
    r"|: setting (transaction_read_only|in_hot_standby) |/postgresql\.conf: # recovery\.conf$"
    rf"|{OLD_COPY.pattern}"
    # A certificate keeps its validity until it is renewed.
    r"|\.crt: valid for "
    # PgBouncer listens only on the primary. Its unit and its port in the configuration are compared on all members.
    r"| listener 10\.\S+:643\d: "
)
GENERATED_PASSWORD = re.compile(r"(\S+) line (/etc/cistern/cistern-\w+\.password): (\w+)")
# Patroni restarts a primary to demote it.
SERVER_START = re.compile(r"\[(\w*RESTART\w*|CITUS_SWITCHOVER|RESTORE_BLOCK_CLIENTS)\]")
DISCONNECTED = "redis_up == 0 and timestamp(redis_up) > {0} or pg_up == 0 and timestamp(pg_up) > {0}"
FETCH = "python3 -c 'import sys, urllib.request; print(urllib.request.urlopen(sys.argv[1]).read().decode())'"


class Broken(AssertionError):
    """A step has failed the common checks. The message starts each problem with the name of its check."""


def settle(find_problems: Callable[[], list[str]], seconds: int = SETTLE_SECONDS) -> list[str]:
    """Wait until there are no problems. Return those that remain after `seconds`."""
    deadline = time.monotonic() + seconds
    while (problems := find_problems()) and time.monotonic() < deadline:
        time.sleep(1)
    return problems


def list_differences(before: Snapshot, after: Snapshot) -> list[str]:
    """Compare the machines that are in both snapshots."""
    machines = {fact.split()[0] for fact in before.facts} & {fact.split()[0] for fact in after.facts}
    facts = [fact for fact in before.facts ^ after.facts if fact.split()[0] in machines and not VOLATILE.search(fact)]
    return [f"{'+' if fact in after.facts else '-'} {fact}" for fact in sorted(facts)]


def list_restarted(before: Snapshot, after: Snapshot) -> list[str]:
    return sorted(server for server, start in before.starts.items() if after.starts.get(server, start) != start)


def check_refusal(step: Step, old: dict, new: dict, done: Run) -> Iterator[str]:
    if done.code == 0:
        yield "effect: the run accepted the change"
        return
    for variable in {name for key, host in step.edits.items() if "/" in key for name in host}:
        if variable not in done.failure:
            yield f"effect: the refusal does not name {variable}: {done.failure}"
    for variable in (key for key in step.edits if "/" not in key):
        values = [] if "password" in variable else [old[variable], new[variable]]
        # A computed default is a template or a description.
        literals = [value for value in values if type(value) in (str, int) and not re.search("[{< ]", str(value))]
        for word in [variable, *literals]:
            if str(word) not in done.failure:
                yield f"effect: the refusal does not name {word}: {done.failure}"


def check_effect(step: Step, before: Snapshot, after: Snapshot) -> Iterator[str]:
    may_restart = {RESTART: "", SENTINEL_RESTART: "sentinel"}.get(step.effect, "^$")
    if restarted := [server for server in list_restarted(before, after) if not re.search(may_restart, server)]:
        yield f"effect: restarted {restarted}"
    if step.effect == REFUSED:
        yield from (f"effect: the refused run changed {line}" for line in list_differences(before, after))


def is_shown(evidence: str, facts: set[str]) -> bool:
    """Step describes the syntax of `evidence`."""
    pattern = re.compile(".*".join(map(re.escape, evidence.removeprefix("not ").split("*"))))
    return any(pattern.search(fact) and not OLD_COPY.search(fact) for fact in facts) != evidence.startswith("not ")


def check_evidence(shows: Mapping[str, str], before: Snapshot, after: Snapshot, reports: str) -> Iterator[str]:
    for key, text in shows.items():
        if is_shown(text, before.facts) and not text.startswith(KEPT_DATA):
            yield f"table: {text!r} was true before the change of {key}, so it proves nothing"
        elif not is_shown(text, set(reports.splitlines()) if text.startswith("[") else after.facts):
            yield f"effect: {key} is not in force: expected {text!r}"


def list_predicted_hosts(predicted: Run, done: Run) -> set[str]:
    """Each instance of a machine predicts the change of a file that they share, and the first one makes it."""
    own = {step.partition(" ")[2].replace("would ", "", 1) for step in predicted.steps if step.startswith("other1:")}
    is_preempted = own and own <= {step.partition(" ")[2] for step in done.steps}
    return predicted.changed_hosts - ({"other1"} - done.changed_hosts if is_preempted else set())


def check_prediction(predicted: Run, done: Run, restarted: list[str]) -> Iterator[str]:
    if bool(predicted.code) != bool(done.code):
        yield f"check mode: exit code {predicted.code}, but the run's was {done.code}: {predicted.failure}"
    elif list_predicted_hosts(predicted, done) != done.changed_hosts:
        hosts = sorted(predicted.changed_hosts), sorted(done.changed_hosts)
        yield f"check mode: predicted changes on {hosts[0]}, but the run changed {hosts[1]}"
    if restarted and not any(map(SERVER_START.search, predicted.steps)):
        yield f"check mode: did not predict the restart of {restarted}"


def check_idempotence(stack: Stack) -> Iterator[str]:
    again = stack.run("", "--check")
    if again.code or again.changed_hosts:
        yield f"check mode: reports changes after the run: {again.steps or again.failure}"


def check_bystander(before: Snapshot, after: Snapshot) -> Iterator[str]:
    yield from (f"target: restarted {server}" for server in list_restarted(before, after) if BYSTANDER in server)
    own = re.compile(rf"\S+ \S+ \w+ \S*({BYSTANDER}|redis-server@other)")
    # cistern_monitoring applies to every deployment.
    changed = [line for line in list_differences(before, after) if own.match(line) and "cistern-exporter" not in line]
    yield from (f"target: changed {line}" for line in changed)


def mask_generated_passwords(snapshot: Snapshot) -> Snapshot:
    """Replace each service's random password and its hash with their location. A reinstalled service has a new one."""
    locations = {}
    for found in filter(None, map(GENERATED_PASSWORD.fullmatch, snapshot.facts)):
        machine, path, password = found.groups()
        locations[password] = f"<{machine}:{path}>"
        locations[hashlib.sha256(password.encode()).hexdigest()] = f"<hash of {machine}:{path}>"
    facts = {re.sub(r"[0-9a-f]{64}", lambda found: locations.get(found[0], found[0]), fact) for fact in snapshot.facts}
    return dataclasses.replace(snapshot, facts=facts)


def check_revert(earlier: Snapshot, after: Snapshot, reports: str) -> Iterator[str]:
    """A difference is in order if a note or warning names its file, directory, unit, listener or user."""
    for line in list_differences(mask_generated_passwords(earlier), mask_generated_passwords(after)):
        kind, subject, detail = re.match(r"\S+ \S+ (\w+) (\S+): (.*)", line).groups()
        is_data = kind == "postgresql" and detail.startswith(KEPT_DATA)
        if user := re.match(r"(?:user|role) (\S+)", detail):
            names = [user[1]]
        elif subject.startswith("/"):
            names = [subject, f"{os.path.dirname(subject)},"]
        else:
            names = [subject if kind in ("unit", "listener") else detail]
        if not is_data and not any(name in reports for name in names):
            yield f"revert: {line[:200]}"


def start_jobs(machine: Machine, service: str, job: str) -> list[dict]:
    """Run a backup job for each of a machine's servers as its timer would, and return the results."""
    # The jobs run at the same time, because the first shard of a cluster waits for the others.
    script = f"""for state in $(ls -d /var/lib/cistern/{service}-backup/*/ 2> /dev/null); do
        unit=cistern-{service}-backup-$(basename $state)@{job}
        systemctl cat $unit > /dev/null 2>&1 || continue
        systemctl start $unit 2> /dev/null &
        results="$results $state/{job}.json"
    done
    wait
    for result in $results; do tr -d '\\n' < $result; echo; done"""
    return [json.loads(line) for line in machine.run(script).splitlines()]


def check_redis_backup(stack: Stack, after: Snapshot) -> Iterator[str]:
    def list_snapshots() -> set[str]:
        return set(stack.app.run("ls /home/ops/*/snapshots/*; true 2> /dev/null").split())

    earlier = list_snapshots()
    with ThreadPoolExecutor() as pool:
        results = pool.map(lambda machine: start_jobs(machine, "redis", "take"), stack.list_used_machines())
    yield from (f"backup: {result}" for each in results for result in each if not result["ok"])
    primaries = [server for server, role in after.roles.items() if role == "primary" and BYSTANDER not in server]
    shards = len(primaries) if stack.name == "cluster" else 1
    if len(list_snapshots() - earlier) < shards:
        yield f"backup: the scheduled jobs stored fewer than {shards} snapshots"


def check_citus_backup(stack: Stack, after: Snapshot) -> Iterator[str]:
    coordinator = next(each for each in stack.machines.values() if after.roles[f"{each.name} postgresql"] == "primary")
    prefix = f"{coordinator.name} postgresql server: group "
    groups = sorted(fact.removeprefix(prefix) for fact in after.facts if fact.startswith(prefix))
    [listing] = start_jobs(coordinator, "citus", "list")
    covered = sorted(listing["points"][0]["nodes"]) if listing.get("points") else []
    if covered != groups:
        yield f"backup: the latest restore point covers the groups {covered}, but the cluster has {groups}"
    yield from (f"backup: {result}" for result in start_jobs(coordinator, "citus", "point") if not result["ok"])


def check_doctor(stack: Stack, are_users_writing: bool) -> Iterator[str]:
    path = stack.directory / "doctor.json"
    path.unlink(missing_ok=True)
    arguments = {"doctor_json": str(path), "doctor_thresholds": RELAXED_THRESHOLDS, "doctor_timeout": SETTLE_SECONDS}
    done = stack.run("doctor", "-e", json.dumps(arguments))
    if not path.exists():
        yield f"doctor: {done.failure}"
        return
    critical = [each for each in json.loads(path.read_text())["findings"] if each["severity"] == "critical"]
    if bool(critical) == are_users_writing:
        yield f"doctor: {critical or 'reports no critical finding, although a user cannot write'}"


def check_scrapes(stack: Stack, since: float) -> list[str]:
    """Prometheus must reach every exporter, and each exporter its server, after the Unix time `since`."""
    address = f"{stack.get('monitoring_bind')}:{stack.get('monitoring_prometheus_port')}"

    def fetch(path: str, **parameters: str) -> dict:
        return json.loads(stack.app.run(f"{FETCH} 'http://{address}/api/v1/{path}?{urlencode(parameters)}'"))["data"]

    def is_scraped(target: dict) -> bool:
        return target["health"] == "up" and datetime.fromisoformat(target["lastScrape"]).timestamp() > since

    def find_problems() -> list[str]:
        # Not the metric `up`, whose series outlive a removed job by five minutes.
        down = [each["labels"] for each in fetch("targets")["activeTargets"] if not is_scraped(each)]
        down = down or [each["metric"] for each in fetch("query", query=DISCONNECTED.format(since))["result"]]
        return [f"monitoring: {labels} is down" for labels in down]

    return settle(find_problems, 60)


@dataclasses.dataclass
class Session:
    """A stack, and everything that its users have written.

    `snapshots` has the first state that each inventory led to. `excused` are the periods (monotonic times) in which a
    fault may lose acknowledged writes.

    With `saves_runs`, only the first refusal also runs in check mode, which the validation ignores. A return to an
    earlier inventory without a restart leaves the doctor and the repeated check-mode run to the next batch.
    """

    stack: Stack
    latest: Snapshot
    workloads: list[User] = dataclasses.field(default_factory=list)
    snapshots: dict[str, Snapshot] = dataclasses.field(default_factory=dict)
    excused: list[tuple[float, float]] = dataclasses.field(default_factory=list)
    reports: str = ""
    saves_runs: bool = False
    has_predicted_refusal: bool = False
    # What the application wrote to Redis before the first step.
    content: Content | None = None

    @classmethod
    def provision(cls, stack: Stack) -> Session:
        stack.provision()
        if stack.name == "citus":
            users.create_table(stack)
            stack.require_run("citus_backup")
        return cls.begin(stack)

    @classmethod
    def begin(cls, stack: Stack) -> Session:
        first = stack.take_snapshot()
        session = cls(stack, first, snapshots={"{}": first})
        if stack.name != "citus":
            with session.write_as_both_users() as (application, _other):
                session.content = application.write_content()
        return session

    @contextlib.contextmanager
    def write(self, login: users.Login) -> Iterator[User]:
        with users.connect(self.stack, login) as user, user.load:
            self.workloads.append(user)
            yield user

    @contextlib.contextmanager
    def write_as_both_users(self) -> Iterator[list[User]]:
        with contextlib.ExitStack() as workloads:
            both = [workloads.enter_context(self.write(login)) for login in users.list_logins(self.stack)]
            raise_if_any(self.check_writing(both))
            yield both

    def check_writing(self, both: list[User]) -> list[str]:
        since = time.monotonic()

        def find_problems() -> list[str]:
            blocked = [user for user in both if not users.is_writing(user, since)]
            return [f"users: {user.login} cannot write: {user.list_failures()[-1:]}" for user in blocked]

        return settle(find_problems, users.RECOVERY_SECONDS)

    def check_data(self, reader: User) -> Iterator[str]:
        try:
            lost = [at for workload in self.workloads for at in reader.find_lost(workload)]
            compares = self.content is not None and reader.login.user == users.APPLICATION
            differences = reader.compare_content(self.content) if compares else []
        except users.CLIENT_ERRORS as error:
            yield f"users: {reader.login} cannot read: {error!r}"
            return
        if lost := [at for at in lost if not any(begin <= at <= end for begin, end in self.excused)]:
            yield f"data: {len(lost)} acknowledged writes are lost"
        if differences:
            yield f"data: {len(differences)} keys differ: {'; '.join(differences[:5])}"

    def check_users(self, both: list[User]) -> list[str]:
        """A user whose settings the step has changed connects with the new ones, and finds all earlier writes."""
        with contextlib.ExitStack() as workloads:
            try:
                current = [
                    user if user.login == login else workloads.enter_context(self.write(login))
                    for user, login in zip(both, users.list_logins(self.stack))
                ]
            except TimeoutError as error:
                return [f"users: cannot write with the new settings: {error}"]
            return self.check_writing(current) or [problem for user in current for problem in self.check_data(user)]

    def check_health(self, both: list[User], after: Snapshot, runs_doctor: bool = True) -> list[str]:
        """Apply the checks that also follow a fault."""
        stack, since = self.stack, time.time()
        problems = self.check_users(both)
        if runs_doctor or problems:
            problems += check_doctor(stack, not any(problem.startswith("users:") for problem in problems))
        problems += [f"units: {unit} has failed" for unit in after.failed]
        if stack.name == "citus" and stack.get("citus_backup"):
            problems += check_citus_backup(stack, after)
        if stack.name != "citus" and stack.get("redis_backup"):
            problems += check_redis_backup(stack, after)
        return problems + (check_scrapes(stack, since) if stack.get("cistern_monitoring") else [])

    def take_step(self, step: Step, interrupt: Callable[[Stack], None] | None = None) -> list[User]:
        """Return the workloads of the users whose settings have not changed. Raises Broken.

        `interrupt` starts the step's run and interrupts it. The step then repeats the run.
        """
        stack = self.stack
        print(stack.log(f"  {describe(step)}\n"), end="", flush=True)
        if step.prepare:
            stack.machines[11].run(step.prepare)
        with self.write_as_both_users() as both:
            before = self.latest = stack.take_snapshot()
            earlier_reports = self.reports
            if step.effect == REFUSED:
                problems = self._run_refused(step)
            else:
                problems = self._run_operation(step) if step.operation else self._run_routine(step, both, interrupt)
            after = self.latest
            inventory = json.dumps(stack.edits, sort_keys=True)
            is_routine = step.effect != REFUSED and not step.operation
            defers_runs = self.saves_runs and is_routine and step.effect != RESTART and inventory in self.snapshots
            if is_routine and not defers_runs:
                problems += check_idempotence(stack)
            problems += [*check_effect(step, before, after), *check_bystander(before, after)]
            reports = self.reports.removeprefix(earlier_reports)
            problems += check_evidence(stack.expand(step.shows), before, after, reports)
            unchanged = [user for user in both if user.login in users.list_logins(stack)]
            for user in unchanged if step.effect != RESTART and not step.operation else []:
                if (count := users.count_longest_outage(user)) > TOLERATED_FAILURES:
                    problems.append(f"users: {user.login} failed {count} times in a row: {user.list_failures()[-1]}")
            # After a refusal that changed nothing, the hosts are as the previous step's checks found them.
            is_as_before = step.effect == REFUSED and not problems
            problems += self.check_users(both) if is_as_before else self.check_health(both, after, not defers_runs)
        if not step.operation:
            earlier = self.snapshots.setdefault(inventory, after)
            problems += check_revert(earlier, after, self.reports)
        raise_if_any(problems)
        return unchanged

    def require_failure_without_edits(self, step: Step) -> None:
        """Make the step's run as if Cistern ignored its variables. The step's own check must report each of them."""
        stack = self.stack
        before = stack.take_snapshot()
        done = stack.run("", "-e", json.dumps(step.arguments))
        assert done.code == 0, done.failure
        if step.effect == REFUSED:
            expected, problems = 1, list(check_refusal(step, {}, {}, done))
        else:
            expected = len(step.edits)
            problems = list(check_evidence(stack.expand(step.shows), before, stack.take_snapshot(), done.reports))
        print(*problems, sep="\n", flush=True)
        assert [problem.partition(":")[0] for problem in problems] == ["effect"] * expected, describe(step)

    def _predict_and_run(self, step: Step) -> tuple[Run, list[str]]:
        stack, before = self.stack, self.latest
        options = ("-e", json.dumps(step.arguments))
        predicted = stack.run(step.operation, "--check", *options)
        # For a refusal, one comparison covers both runs.
        checked = before if step.effect == REFUSED else stack.take_snapshot()
        problems = [f"check mode: changed {line}" for line in list_differences(before, checked)]
        done = stack.run(step.operation, *options)
        self.latest = stack.take_snapshot()
        problems += check_prediction(predicted, done, list_restarted(before, self.latest))
        if done.code and step.effect != REFUSED:
            problems.append(f"effect: the run failed: {done.failure}")
        self.reports += done.reports
        return done, problems

    def _run_routine(self, step: Step, both: list[User], interrupt: Callable[[Stack], None] | None) -> list[str]:
        self.stack.edit(step.edits)
        if interrupt:
            interrupt(self.stack)
            self.latest = self.stack.take_snapshot()
        problems = self._predict_and_run(step)[1]
        for finished in range(1, step.runs):
            # Operators can stay between two runs for days.
            problems += [f"{problem} (after run {finished})" for problem in self.check_health(both, self.latest)]
            problems += self._predict_and_run(step)[1]
        return problems

    def _run_operation(self, step: Step) -> list[str]:
        self.stack.edit(PENDING)
        problems = self._predict_and_run(step)[1]
        self.stack.edit({**step.edits, **dict.fromkeys(PENDING, REVERT)})
        return problems

    def _run_refused(self, step: Step) -> list[str]:
        """The remedy of every refusal includes restoring the previous value, which the next step relies on."""
        stack, variables = self.stack, [key for key in step.edits if "/" not in key]
        previous = {key: stack.edits.get(key, REVERT) for key in step.edits}
        old = {variable: stack.get(variable) for variable in variables}
        stack.edit(step.edits)
        new = {variable: stack.get(variable) for variable in variables}
        if self.saves_runs and self.has_predicted_refusal:
            done, problems = stack.run(), []
            self.latest = stack.take_snapshot()
        else:
            done, problems = self._predict_and_run(step)
            self.has_predicted_refusal = True
        if done.code:
            stack.edit(previous)
        return [*problems, *check_refusal(step, old, new, done)]


def describe(step: Step) -> str:
    words = [f"{key}={value}" if value in (DELETE, REVERT) else key for key, value in step.edits.items()]
    return " ".join(filter(None, [step.operation, *words, f"({step.effect.value})"]))


def raise_if_any(problems: list[str]) -> None:
    if problems:
        raise Broken("\n".join(problem[:3000] for problem in problems[:60]))
