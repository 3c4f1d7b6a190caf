"""The CA signs a host's certificate request only if it contains exactly the expected names and usages."""

from pathlib import Path

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible_collections.community.crypto.plugins.filter.openssl_csr_info import openssl_csr_info_filter
from any_ansible import trust_as_template
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

TASKS = yaml.safe_load(Path("roles/certificates/tasks/certificate.yml").read_text(encoding="utf-8"))
[_KEY, PASSPHRASE_GUARD, _KEY_VARIABLE, GUARD] = [task for task in TASKS if "ansible.builtin.assert" in task]
CLIENT, SERVER = x509.ExtendedKeyUsageOID.CLIENT_AUTH, x509.ExtendedKeyUsageOID.SERVER_AUTH
NAMED = x509.SubjectAlternativeName([x509.DNSName("redis1")])
EXTRA_NAME = x509.SubjectAlternativeName([x509.DNSName("redis1"), x509.DNSName("redis2")])


def request(names, *extensions):
    subject = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, name) for name in names])
    builder = x509.CertificateSigningRequestBuilder().subject_name(subject)
    for each in extensions:
        builder = builder.add_extension(each, critical=False)
    csr = builder.sign(ec.generate_private_key(ec.SECP256R1()), hashes.SHA256())
    return csr.public_bytes(serialization.Encoding.PEM).decode("ascii")


def evaluate(condition, variables):
    result = Templar(DataLoader(), variables).template(trust_as_template(f"{{{{ {condition} }}}}"))
    assert isinstance(result, bool)
    return result


def is_accepted(text, names):
    """Return whether a request is accepted for the common name chat. `names` is empty for a client certificate."""
    # The task computes its vars with this filter.
    variables = dict.fromkeys(GUARD["vars"], openssl_csr_info_filter(text))
    variables["certificates_server"] = {"common_name": "chat", "names": names}
    variables["__certificates_names"] = [f"DNS:{name}" for name in names]
    return all(evaluate(each, variables) for each in GUARD["ansible.builtin.assert"]["that"])


@pytest.mark.parametrize(
    "names, extensions, as_client, as_server",
    [
        (["chat"], [x509.ExtendedKeyUsage([CLIENT])], True, False),
        (["chat"], [x509.ExtendedKeyUsage([CLIENT, SERVER]), NAMED], False, True),
        (["chat"], [x509.ExtendedKeyUsage([CLIENT]), NAMED], False, True),
        (["chat"], [x509.ExtendedKeyUsage([CLIENT, SERVER]), EXTRA_NAME], False, False),
        (["cistern-admin"], [x509.ExtendedKeyUsage([CLIENT])], False, False),
        (["cistern-admin", "chat"], [x509.ExtendedKeyUsage([CLIENT])], False, False),
        (["chat"], [x509.ExtendedKeyUsage([CLIENT]), x509.BasicConstraints(True, None)], False, False),
    ],
)
def test_ca_signs_a_csr_only_if_its_names_and_key_usages_are_as_expected(names, extensions, as_client, as_server):
    text = request(names, *extensions)
    assert (is_accepted(text, []), is_accepted(text, ["redis1"])) == (as_client, as_server)


@pytest.mark.parametrize(
    ("key", "passphrase", "is_usable"),
    [("PRIVATE KEY", "", True), ("ENCRYPTED PRIVATE KEY", "", False), ("ENCRYPTED PRIVATE KEY", "sesame", True)],
)
def test_encrypted_ca_key_requires_a_passphrase(key, passphrase, is_usable):
    variables = {"__certificates_key": f"-----BEGIN {key}-----\n"}
    variables["certificates_authority"] = {"passphrase": passphrase}
    assert evaluate(PASSPHRASE_GUARD["ansible.builtin.assert"]["that"], variables) is is_usable
