"""Make restic fast in tests. By default, every restic command spends half a second on key derivation.

The file format is described in restic's design document, section "Keys, Encryption and MAC".
"""

import base64
import hashlib
import json

from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes
from cryptography.hazmat.primitives.poly1305 import Poly1305


def weaken_key(content, password):
    """Return (file name, content) of a key file with the same master key and password, and minimal scrypt cost."""
    original = json.loads(content)
    weak = {**original, "N": 16, "r": 1, "p": 1}
    data = base64.b64decode(original["data"])
    nonce, derived = data[:16], _derive_key(weak, password)
    master_key = _apply_aes(_derive_key(original, password)[:32], modes.CTR(nonce), data[16:-16])
    encrypted = _apply_aes(derived[:32], modes.CTR(nonce), master_key)
    mac = Poly1305.generate_tag(derived[48:] + _apply_aes(derived[32:48], modes.ECB(), nonce), encrypted)
    result = json.dumps({**weak, "data": base64.b64encode(nonce + encrypted + mac).decode()})
    return hashlib.sha256(result.encode()).hexdigest(), result


def _derive_key(key, password):
    salt = base64.b64decode(key["salt"])
    return hashlib.scrypt(password.encode(), salt=salt, n=key["N"], r=key["r"], p=key["p"], maxmem=1 << 30)


def _apply_aes(key, mode, data):
    return Cipher(algorithms.AES(key), mode).encryptor().update(data)
