"""The host's services run, match the inventory and are healthy."""


def test_service_is_running_and_enabled(host, unit):
    service = host.service(unit)
    assert service.is_running, f"{unit} is not running"
    assert service.is_enabled, f"{unit} does not start at boot"


def test_configuration_matches_the_inventory(component):
    """The roles' inspection compares files and running settings, and lets the server normalize the values."""
    assert not component.differences, "\n".join([f"{component} differs from the inventory:", *component.differences])


def test_component_is_healthy(examined_component):
    assert not examined_component.problems, "\n".join(examined_component.problems)
