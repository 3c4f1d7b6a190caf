"""Which logrotate rule covers a log file, and whether logrotate runs."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import logrotate, systemd
from ansible_collections.cistern.core.plugins.module_utils.host.files import File
from ansible_collections.cistern.core.plugins.module_utils.host.systemd import UnitState
from ansible_collections.cistern.core.plugins.module_utils.redis import flavors

LOG = "/srv/my logs/redis.log"


@pytest.mark.parametrize(
    ("name", "text", "covers"),
    [
        ("a", '"/srv/my logs/redis.log" {\n weekly\n}\n', True),
        ("a", "/var/log/a.log\n/srv/*/*.log\n{\n weekly\n}\n", True),
        ("a", "/var/log/a.log {\n weekly\n}\n\n/srv/*/redis.log {\n daily\n}\n", True),
        ("a", "/srv/*.log {\n weekly\n}\n", False),
        ("a", "# /srv/*/*.log\n/var/log/a.log {\n weekly\n}\n", False),
        ("a", "/var/log/a.log {\n postrotate\n  /srv/*/redis.log ${A}\n endscript\n}\n", False),
        ("a.before-cistern~", "/srv/*/*.log {\n weekly\n}\n", False),
        ("a.dpkg-old", "/srv/*/*.log {\n weekly\n}\n", False),
    ],
)
def test_finds_the_rules_of_a_log_file(tmp_path, name, text, covers):
    (tmp_path / name).write_text(text)
    assert bool(logrotate.find_rules(LOG, str(tmp_path))) == covers


@pytest.mark.parametrize(
    ("timer", "has_rule", "starts", "is_reported"),
    [
        (UnitState(), True, False, True),
        (UnitState("loaded", "inactive", "enabled"), True, True, True),
        (UnitState("loaded", "active", "disabled"), True, True, True),
        (UnitState("loaded", "active", "enabled"), False, False, True),
        (UnitState("loaded", "active", "enabled"), True, False, False),
        (UnitState("masked", "inactive", "masked"), False, False, False),
    ],
)
def test_starts_and_reports_a_timer_that_does_not_run(monkeypatch, timer, has_rule, starts, is_reported):
    monkeypatch.setattr(systemd, "read_unit_state", lambda _unit: timer)
    monkeypatch.setattr(logrotate, "find_rules", lambda _log: ["rule"] * has_rule)
    assert (bool(logrotate.plan_timer(timer)), LOG in logrotate.explain_unrotated([LOG])) == (starts, is_reported)


@pytest.mark.parametrize(("log", "is_omitted"), [("/var/log/valkey/valkey-server-a.log", True), (LOG, False)])
def test_predicts_no_rule_that_the_package_will_supply(tmp_path, log, is_omitted):
    rule = File(f"{tmp_path}/etc/logrotate.d/valkey-cistern", "root", "root", "0644", "")
    [file] = logrotate.omit_duplicate_rules([rule], log, flavors.is_packaged_log(log, "server"))
    assert file.absent is is_omitted
