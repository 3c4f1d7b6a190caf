"""A real etcd cluster: the health check and its remedies after an alarm, and what clients see when a member stops."""

import base64
import contextlib
import http.client
import json
import os
import re
import signal
import ssl
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest
from ansible_collections.cistern.core.plugins.module_utils.doctor import citus
from ansible_collections.cistern.core.plugins.module_utils.doctor.spec import EtcdServer
from ansible_collections.cistern.core.plugins.module_utils.etcd import api, health, observe
from ansible_collections.cistern.core.plugins.module_utils.etcd.spec import Peer
from ansible_collections.cistern.core.plugins.module_utils.host.certificate import Certificate
from ansible_collections.cistern.core.plugins.plugin_utils.common.role_files import ROLES
from certificates import Authority
from local_host import LocalNetwork
from local_services import find_program
from messages import Message
from waiting import wait_for

QUOTA_BYTES = 4 << 20
CLIENTS = 32
UNIT = ROLES / "etcd/templates/etc/systemd/system/cistern-etcd.service.j2"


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
        command = ["env", "--default-signal", *command]  # Under nohup, etcd would ignore SIGHUP.
        return subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def post(self, path, body):
        return api.send_request(self.tls, self.peers[0].client_url, path, body, api.CHANGE_SECONDS)

    def write(self):
        self.post("/v3/kv/put", {"key": "a2V5", "value": base64.b64encode(os.urandom(QUOTA_BYTES // 16)).decode()})

    def renew_until_disconnected(self, lease, answers):
        """Renew a lease as Patroni does, on one persistent connection."""
        context = ssl.create_default_context(cafile=self.tls.ca)
        context.load_cert_chain(self.tls.certificate, self.tls.key)
        endpoint = self.peers[0].client_url.removeprefix("https://")
        connection = http.client.HTTPSConnection(endpoint, timeout=30, context=context)
        with contextlib.closing(connection), contextlib.suppress(OSError, http.client.HTTPException):
            while True:
                connection.request("POST", "/v3/lease/keepalive", json.dumps({"ID": lease}))
                answers.append(connection.getresponse().read().decode())

    def find_problems(self):
        return health.evaluate_health(self.peers, api.list_members(self.tls, self.peers))

    def run_remedy(self, finding):
        command = finding.remedy.rpartition(": ")[2].replace("/etc/ssl/cistern-etcd", str(self.directory))
        environment = {**os.environ, "PATH": f"{os.path.dirname(find_program('etcdctl'))}:{os.environ['PATH']}"}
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


def test_stopping_member_answers_no_lease_renewal_with_an_error(etcd):
    """Patroni retries after a lost connection, but demotes its primary after an error (patroni/dcs/etcd.py in 4.0)."""
    [name] = re.findall(r"^KillSignal=(\w+)", UNIT.read_text(encoding="utf-8"), re.MULTILINE) or ["SIGTERM"]
    lease, answers = etcd.post("/v3/lease/grant", {"TTL": 600})["ID"], []
    with ThreadPoolExecutor(CLIENTS) as pool, contextlib.ExitStack() as cleanup:
        cleanup.callback(etcd.processes[0].kill)
        for _ in range(CLIENTS):
            pool.submit(etcd.renew_until_disconnected, lease, answers)
        wait_for(lambda: len(answers) > 30 * CLIENTS, 60)
        etcd.processes[0].send_signal(signal.Signals[name])
        etcd.processes[0].wait(60)
    assert {answer for answer in answers if '"TTL"' not in answer or '"error"' in answer} == set()
