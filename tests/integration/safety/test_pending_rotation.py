"""Between the edit of the vault and redis_rotate, the doctor and a switchover name the step that comes first."""

from unittest import mock

import pytest
from local_deployment import Deployment
from local_doctor import diagnose_deployment
from local_host import ModuleFailed

NEW = "the-next-password-0123456789-0123456789"


@pytest.mark.parametrize(("mode", "size"), [("replication", 2), ("sentinel", 3), ("cluster", 3)])
def test_doctor_and_switchover_name_the_rotation(network, mode, size):
    deployment = Deployment(network, size, redis_mode=mode, redis_cluster_replicas=0).converge()
    first = deployment.instances[0]
    deployment.variables["redis_password"] = NEW

    report = diagnose_deployment(deployment)
    fixes = {each["fix"] for each in report.document["findings"] if each["id"].endswith("PASSWORD_REFUSED")}
    assert fixes == {"ansible-playbook -i inventory.yml cistern.core.redis_rotate -e cistern_target=cache"}
    arguments = first.arguments()
    options = {name: arguments[name] for name in ("deployment", "password", "sentinel_passwords")}
    with pytest.raises(ModuleFailed, match="redis_rotate"), mock.patch("signal.signal"):
        first.host.run("redis_switchover", {**options, "to": deployment.instances[1].name})
