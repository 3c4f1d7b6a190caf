"""The documentation of a module states whether it is internal."""

from generator.sources import ROOT, read_documentation


def test_modules_are_internal_unless_the_example_application_calls_them():
    modules = map(read_documentation, ROOT.glob("plugins/modules/*.py"))
    unmarked = {each["module"] for each in modules if not each["description"][0].startswith("B(Internal.)")}
    assert unmarked == {"citus_table", "systemd_units"}
