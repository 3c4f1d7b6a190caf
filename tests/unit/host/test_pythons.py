"""The modules start on each Python of this machine. The stage `pythons` tests all supported ones."""

import pytest
import pythons

INSTALLED = pythons.find_installed()
OLDEST = min(INSTALLED, key=lambda series: int(series.partition(".")[2]))


@pytest.mark.parametrize(
    "series", [OLDEST, *(pytest.param(each, marks=pytest.mark.exhaustive) for each in sorted({*INSTALLED} - {OLDEST}))]
)
def test_every_module_parses_its_arguments(series, tmp_path):
    pythons.assert_modules_start(INSTALLED[series], tmp_path)
