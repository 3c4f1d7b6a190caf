"""Show where the time of redis.yml goes on four hosts: in a first run, an unchanged run, and after one changed setting.

python bench/profile_runs.py        prints a table
"""

import datetime
import os
import re
import statistics
from collections import Counter

import provisioners
import report
import run

HOSTS, ROUNDS = 4, 3
# Shorter tasks share one row.
MIN_SECONDS = 0.2
START, OTHERS = "Start Ansible and load the roles", "Other tasks"


class Profiled(provisioners.Cistern):
    def environment(self):
        return {"ANSIBLE_CALLBACKS_ENABLED": "ansible.posix.profile_tasks", "PROFILE_TASKS_TASK_OUTPUT_LIMIT": "all"}

    def profile(self, maxmemory):
        """Run the playbook and return {task: seconds}."""
        total, tasks = self.run(HOSTS, maxmemory), Counter()
        log = (provisioners.STATE / f"{self.slug}.log").read_text()
        for name, seconds in re.findall(r"^(?:\S+ : )?(.*?) -+ (\d+\.\d+)s$", log, re.MULTILINE):
            tasks[name] += float(seconds)
        return Counter({START: total - tasks.total(), **tasks})


def format_table(profiles):
    """`profiles` is {kind of run: the result of each round}."""
    names = dict.fromkeys(name for rounds in profiles.values() for each in rounds for name in each)
    rows = {name: [statistics.median(each[name] for each in rounds) for rounds in profiles.values()] for name in names}
    long = dict(
        sorted(((name, row) for name, row in rows.items() if max(row) >= MIN_SECONDS), key=lambda x: -sum(x[1]))
    )
    long[OTHERS] = [
        sum(row[column] for name, row in rows.items() if name not in long) for column in range(len(profiles))
    ]
    lines = [f"| Seconds | {' | '.join(report.CASES[case] for case in profiles)} |", "|---|" + "---:|" * len(profiles)]
    lines += [
        f"| {name} | {' | '.join(f'{each:.1f}' if each else '-' for each in row)} |" for name, row in long.items()
    ]
    return "\n".join(
        [
            *lines,
            "",
            f"Measured on {datetime.date.today()}, with {os.cpu_count()} cores for the controller and all hosts.",
            "",
        ]
    )


def main():
    provisioners.compile_ansible()
    provisioners.STATE.mkdir(exist_ok=True)
    cistern = Profiled("Cistern", 0)
    try:
        run.recreate_hosts([cistern], HOSTS)
        profiles = {
            "first": [cistern.profile(run.SMALL)],
            "unchanged": [cistern.profile(run.SMALL) for _ in range(ROUNDS)],
            "change": [cistern.profile([run.BIG, run.SMALL][number % 2]) for number in range(ROUNDS)],
        }
    finally:
        run.manage_hosts("down", cistern.hosts(HOSTS))
    print(format_table(profiles))


if __name__ == "__main__":
    main()
