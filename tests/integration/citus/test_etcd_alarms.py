"""The health check and its remedies, against a real etcd cluster that has raised an alarm."""

import base64
import contextlib
import os
import subprocess

import pytest
from ansible_collections.cistern.core.plugins.module_utils.doctor import citus
from ansible_collections.cistern.core.plugins.module_utils.doctor.spec import EtcdServer
from ansible_collections.cistern.core.plugins.module_utils.etcd import api, health, observe
from ansible_collections.cistern.core.plugins.module_utils.etcd.spec import Peer
from ansible_collections.cistern.core.plugins.module_utils.host.certificate import Certificate
from certificates import Authority
from local_host import LocalNetwork
from local_services import LAB_PROGRAMS, find_program
from messages import Message
from waiting import wait_for

QUOTA_BYTES = 4 << 20


class Etcd:
    """Three members with mTLS. They share an address and a certificate."""

    def __init__(self, directory, address):
        authority, self.directory = Authority.unknown(), directory
        pair = authority.certificate_for(directory / "issued", address=address)
        self.tls = Certificate(*(str(directory / name) for name in ("member.crt", "member.key", "ca.crt")))
        os.rename(pair["sslcert"], self.tls.certificate)
        os.rename(pair["sslkey"], self.tls.key)
        (directory / "ca.crt").write_text(authority.pem())
        self.peers = [
            Peer(f"e{number}", address, port, port + 1, f"https://{address}:{port}", f"http://{address}:{port + 1}")
            for number, port in enumerate((12379, 22379, 32379), 1)
        ]
        self.processes = [self._start(peer) for peer in self.peers]

    def _start(self, peer):
        options = {
            "name": peer.name,
            "data-dir": self.directory / peer.name,
            "initial-cluster": ",".join(f"{each.name}={each.peer_url}" for each in self.peers),
            **dict.fromkeys(("listen-client-urls", "advertise-client-urls"), peer.client_url),
            **dict.fromkeys(("listen-peer-urls", "initial-advertise-peer-urls"), peer.peer_url),
            "client-cert-auth": "true",
            "trusted-ca-file": self.tls.ca,
            "cert-file": self.tls.certificate,
            "key-file": self.tls.key,
            "quota-backend-bytes": QUOTA_BYTES,
        }
        command = [find_program("etcd"), *(f"--{name}={value}" for name, value in options.items())]
        return subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def post(self, path, body):
        return api.send_request(self.tls, self.peers[0].client_url, path, body, api.CHANGE_SECONDS)

    def write(self):
        self.post("/v3/kv/put", {"key": "a2V5", "value": base64.b64encode(os.urandom(QUOTA_BYTES // 16)).decode()})

    def find_problems(self):
        return health.evaluate_health(self.peers, api.list_members(self.tls, self.peers))

    def run_remedy(self, finding):
        command = finding.remedy.rpartition(": ")[2].replace("/etc/ssl/cistern-etcd", str(self.directory))
        environment = {**os.environ, "PATH": f"{LAB_PROGRAMS}:{os.environ['PATH']}"}
        subprocess.run(["sh", "-c", command], env=environment, check=True, timeout=120)


@pytest.fixture
def etcd():
    with LocalNetwork() as network:
        cluster = Etcd(network.directory, f"{network.prefix}.1")
        try:
            wait_for(lambda: cluster.find_problems() == [], 60)
            yield cluster
        finally:
            for process in cluster.processes:
                process.kill()
                process.wait()


def test_full_database_is_reported_with_a_remedy_that_allows_writes_again(etcd):
    with contextlib.suppress(api.ApiError):
        for _ in range(100):
            etcd.write()
    [finding] = wait_for(etcd.find_problems, 30)
    assert finding == Message("ETCD_NO_SPACE", "NOSPACE") and finding.is_critical
    etcd.run_remedy(finding)
    etcd.write()
    assert etcd.find_problems() == []


def test_doctor_finds_the_same_alarm_as_a_run(etcd, monkeypatch):
    monkeypatch.setattr(observe, "has_data", lambda: True)
    server = EtcdServer(etcd.peers, etcd.tls)
    assert citus.collect_etcd_state(server).health == []
    member = api.list_members(etcd.tls, etcd.peers)[0]
    etcd.post("/v3/maintenance/alarm", {"action": "ACTIVATE", "memberID": member.id, "alarm": "NOSPACE"})
    assert citus.collect_etcd_state(server).health == etcd.find_problems() == [Message("ETCD_NO_SPACE")]


def test_other_alarm_is_reported_with_its_member_and_does_not_hide_a_lost_quorum(etcd):
    member = next(each for each in api.list_members(etcd.tls, etcd.peers) if each.name == "e2")
    alarm = {"action": "ACTIVATE", "memberID": member.id, "alarm": "CORRUPT"}
    etcd.post("/v3/maintenance/alarm", alarm)
    [finding] = etcd.find_problems()
    assert finding == Message("ETCD_ALARM", "CORRUPT", "e2") and finding.is_critical
    etcd.run_remedy(finding)
    assert etcd.find_problems() == []

    etcd.post("/v3/maintenance/alarm", alarm)
    for process in etcd.processes[1:]:
        process.kill()
    wait_for(lambda: etcd.find_problems() == [Message("ETCD_NO_QUORUM")], 60)
