"""The tests of this directory run on each supported release. `-m newest_server -k valkey_8_1` selects one."""

import local_services
import pytest

OTHER_RELEASES = [pytest.param(name, marks=pytest.mark.newest_server) for name in local_services.RELEASES]


@pytest.fixture(scope="module", autouse=True, params=["installed", *OTHER_RELEASES])
def release(request):
    with pytest.MonkeyPatch.context() as patch:
        if request.param != "installed":
            patch.setattr(local_services, "RELEASE", request.param)
        yield request.param
