"""Check that clients can connect with the configured TLS protocols and ciphers.

The server accepts any syntactically valid setting, even one that locks out all clients, including the next run.
"""

from ...module_utils.host.codes import add_context_to_message
from ..common import external_certificates

# The directives that a Sentinel inherits from the instances that it monitors.
DIRECTIVES = ("tls-protocols", "tls-ciphers", "tls-ciphersuites")
# The protocols that Cistern's clients on the hosts support.
PROTOCOLS = ("TLSv1.2", "TLSv1.3")
# The TLS 1.3 cipher suites that clients offer by default, then all of them.
DEFAULT_SUITES = ("TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_128_GCM_SHA256")
SUITES = (*DEFAULT_SUITES, "TLS_AES_128_CCM_SHA256", "TLS_AES_128_CCM_8_SHA256")


def validate_ciphers(instance):
    """Yield the errors in an instance's TLS protocols and ciphers."""
    settings = instance.get_merged_directives()
    # The directive check reports values that are not strings.
    protocols, ciphers, suites = (settings[name] if isinstance(settings.get(name), str) else "" for name in DIRECTIVES)
    # Protocol names are case-insensitive.
    enabled = [name for name in PROTOCOLS if name.lower() in (protocols or " ".join(PROTOCOLS)).lower().split()]
    if not enabled:
        yield (
            f"[TLS_PROTOCOLS_UNUSABLE] {instance.locate_setting_in_inventory(DIRECTIVES[0])[0]}: "
            "Cistern supports none of these protocols. Add TLSv1.2 or TLSv1.3"
        )
    named = suites.split(":") if suites else []
    unknown = [name for name in named if name not in SUITES]
    if unknown:
        yield (
            f"[TLS_CIPHERSUITE_UNKNOWN] {instance.locate_setting_in_inventory(DIRECTIVES[2])[0]}: "
            f"{unknown[0]} is not a TLS 1.3 cipher suite. "
            f"Use a colon-separated list from {', '.join(SUITES)}"
        )
    elif named and "TLSv1.3" in enabled and not {*named} & {*DEFAULT_SUITES}:
        # Allowing TLS 1.2 as well does not help, because the version is negotiated first.
        yield (
            f"[TLS_CIPHERSUITES_UNUSABLE] {instance.locate_setting_in_inventory(DIRECTIVES[2])[0]}: "
            f"clients offer none of these cipher suites by default. Add {DEFAULT_SUITES[0]}"
        )
    if ciphers:
        error = _validate_tls12_ciphers(
            ciphers,
            enabled == ["TLSv1.2"],
            bool(external_certificates.read_certificate(instance.authority, instance.name)),
        )
        if error:
            yield add_context_to_message(instance.locate_setting_in_inventory(DIRECTIVES[1])[0], error)


def get_cipher_settings(instance):
    """Return the protocol and cipher directives that are set for an instance."""
    settings = instance.get_merged_directives()
    return {name: settings[name] for name in DIRECTIVES if settings.get(name)}


def _validate_tls12_ciphers(ciphers, are_needed, has_external_certificate):
    """Return the error in the TLS 1.2 ciphers, or "". `are_needed` is true if TLS 1.3 is disabled."""
    # The import takes 20 ms, so do it only if ciphers are configured.
    import ssl

    context, client = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), ssl.create_default_context()
    try:
        context.set_ciphers(ciphers)
    except ssl.SSLError:
        return (
            "[TLS_CIPHERS_UNKNOWN] contains no TLS 1.2 cipher. See `openssl ciphers`; "
            "TLS 1.3 cipher suites belong in tls-ciphersuites"
        )
    # Cistern generates only EC keys.
    keys = ("auth-ecdsa", "auth-rsa") if has_external_certificate else ("auth-ecdsa",)
    common = {each["name"] for each in client.get_ciphers()}
    if are_needed and not [each for each in context.get_ciphers() if each["auth"] in keys and each["name"] in common]:
        return (
            "[TLS_CIPHERS_UNUSABLE] clients support none of these ciphers with an EC key. "
            "Add ECDHE-ECDSA-AES256-GCM-SHA384, or allow TLSv1.3"
        )
    return ""
