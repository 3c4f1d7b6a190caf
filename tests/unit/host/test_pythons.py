"""The modules start on each Python of this machine. The stage `pythons` tests all supported ones."""

import pytest
import pythons

INSTALLED = pythons.find_installed()


@pytest.mark.parametrize("series", sorted(INSTALLED))
def test_every_module_parses_its_arguments(series, tmp_path):
    pythons.assert_modules_start(INSTALLED[series], tmp_path)
