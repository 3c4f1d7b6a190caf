"""Assertions about systemd timers on a host."""


def assert_schedule(host, timer, calendar):
    """Assert that a timer is active and enabled with this schedule, or inactive if `calendar` is empty."""
    properties = host.run(f"systemctl show --property ActiveState,UnitFileState,TimersCalendar {timer}").stdout
    if not calendar:
        assert "ActiveState=active" not in properties, properties
        return
    normalized = host.check_output(f"systemd-analyze calendar '{calendar}' | sed -n 's/^Normalized form: //p'")
    assert "ActiveState=active" in properties and "UnitFileState=enabled" in properties, properties
    assert f"OnCalendar={normalized or calendar} ;" in properties, properties
