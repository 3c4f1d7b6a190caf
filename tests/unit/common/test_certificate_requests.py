"""What the CA signs: a host makes the request by itself, and gets no other certificate than it was told to ask for."""

from pathlib import Path

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template
from ansible_collections.community.crypto.plugins.filter.openssl_csr_info import openssl_csr_info_filter
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

TASKS = yaml.safe_load(Path("roles/certificates/tasks/certificate.yml").read_text(encoding="utf-8"))
[_KEY, OPENED, _KEY_VARIABLE, GUARD] = [task for task in TASKS if "ansible.builtin.assert" in task]
CLIENT, SERVER = x509.ExtendedKeyUsageOID.CLIENT_AUTH, x509.ExtendedKeyUsageOID.SERVER_AUTH
NAMED = x509.SubjectAlternativeName([x509.DNSName("redis1")])
ANOTHER = x509.SubjectAlternativeName([x509.DNSName("redis1"), x509.DNSName("redis2")])


def request(names, *extensions):
    subject = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, name) for name in names])
    builder = x509.CertificateSigningRequestBuilder().subject_name(subject)
    for each in extensions:
        builder = builder.add_extension(each, critical=False)
    made = builder.sign(ec.generate_private_key(ec.SECP256R1()), hashes.SHA256())
    return made.public_bytes(serialization.Encoding.PEM).decode("ascii")


def signed(text, names):
    """Whether a request would be signed for who is to be called chat, a server where it has names."""
    # by the filter that stands in its vars
    variables = dict.fromkeys(GUARD["vars"], openssl_csr_info_filter(text))
    variables["certificates_server"] = {"common_name": "chat", "names": names}
    variables["__certificates_names"] = [f"DNS:{name}" for name in names]
    templar = Templar(loader=DataLoader(), variables=variables)
    return all(
        templar.evaluate_conditional(trust_as_template(each)) for each in GUARD["ansible.builtin.assert"]["that"]
    )


@pytest.mark.parametrize(
    "names, extensions, as_client, as_server",
    [
        (["chat"], [x509.ExtendedKeyUsage([CLIENT])], True, False),
        (["chat"], [x509.ExtendedKeyUsage([CLIENT, SERVER]), NAMED], False, True),
        (["chat"], [x509.ExtendedKeyUsage([CLIENT]), NAMED], False, True),
        (["chat"], [x509.ExtendedKeyUsage([CLIENT, SERVER]), ANOTHER], False, False),
        (["cistern-admin"], [x509.ExtendedKeyUsage([CLIENT])], False, False),
        (["cistern-admin", "chat"], [x509.ExtendedKeyUsage([CLIENT])], False, False),
        (["chat"], [x509.ExtendedKeyUsage([CLIENT]), x509.BasicConstraints(True, None)], False, False),
    ],
)
def test_a_host_gets_what_it_was_told_to_ask_for(names, extensions, as_client, as_server):
    text = request(names, *extensions)
    assert (signed(text, []), signed(text, ["redis1"])) == (as_client, as_server)


@pytest.mark.parametrize(
    ("key", "passphrase", "may"),
    [("PRIVATE KEY", "", True), ("ENCRYPTED PRIVATE KEY", "", False), ("ENCRYPTED PRIVATE KEY", "sesame", True)],
)
def test_a_key_that_is_not_opened_signs_nothing(key, passphrase, may):
    variables = {"__certificates_key": f"-----BEGIN {key}-----\n"}
    variables["certificates_authority"] = {"passphrase": passphrase}
    templar = Templar(loader=DataLoader(), variables=variables)
    assert templar.evaluate_conditional(trust_as_template(OPENED["ansible.builtin.assert"]["that"])) is may
