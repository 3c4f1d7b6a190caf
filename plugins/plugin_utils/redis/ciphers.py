"""Whether anybody can speak TLS with a deployment by the protocols and ciphers that its inventory allows.

A server takes whatever is spelled rightly, and then nobody may come in any more, the next run neither. Pure.
"""

from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_context
from ansible_collections.cistern.core.plugins.plugin_utils.common import issued

# What a Sentinel has in common with the instances that it watches.
SHARED = ("tls-protocols", "tls-ciphers", "tls-ciphersuites")
# What programs on hosts speak.
PROTOCOLS = ("TLSv1.2", "TLSv1.3")
# What clients offer that are not told otherwise, and what there is besides.
USUAL = ("TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_128_GCM_SHA256")
SUITES = (*USUAL, "TLS_AES_128_CCM_SHA256", "TLS_AES_128_CCM_8_SHA256")


def problems(instance):
    """Yield what is wrong with those of an instance, as sentences."""
    settings = instance.directives()
    # a list or a number is told as such
    protocols, ciphers, suites = (settings[name] if isinstance(settings.get(name), str) else "" for name in SHARED)
    # servers take them in any case
    spoken = [name for name in PROTOCOLS if name.lower() in (protocols or " ".join(PROTOCOLS)).lower().split()]
    if not spoken:
        yield (
            f"[TLS_PROTOCOLS_UNUSABLE] {instance.where(SHARED[0])[0]}: programs on hosts speak none of these; "
            "add TLSv1.2 or TLSv1.3"
        )
    named = suites.split(":") if suites else []
    unknown = [name for name in named if name not in SUITES]
    if unknown:
        yield (
            f"[TLS_CIPHERSUITE_UNKNOWN] {instance.where(SHARED[2])[0]}: {unknown[0]} is no cipher of TLS 1.3; "
            f"write some of {', '.join(SUITES)}, "
            "with a colon between them"
        )
    elif named and "TLSv1.3" in spoken and not {*named} & {*USUAL}:
        # TLS 1.2 beside it does not help: the version is agreed on first
        yield (
            f"[TLS_CIPHERSUITES_UNUSABLE] {instance.where(SHARED[2])[0]}: usual clients offer none of these; "
            f"add {USUAL[0]}"
        )
    if ciphers:
        wrong = _wrong(ciphers, spoken == ["TLSv1.2"], bool(issued.certificate(instance.authority, instance.name)))
        if wrong:
            yield with_context(instance.where(SHARED[1])[0], wrong)


def shared(instance):
    """Return those that are written for an instance."""
    settings = instance.directives()
    return {name: settings[name] for name in SHARED if settings.get(name)}


def _wrong(ciphers, are_needed, of_somebody_else):
    """Return what is wrong with the ciphers of TLS 1.2, '' where there is nothing; 1.3 has its own."""
    # it takes 20 ms, which an inventory without them does not pay
    import ssl

    context, client = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), ssl.create_default_context()
    try:
        context.set_ciphers(ciphers)
    except ssl.SSLError:
        return (
            "[TLS_CIPHERS_UNKNOWN] has no cipher of TLS 1.2; `openssl ciphers` lists them, "
            "and those of TLS 1.3 go into tls-ciphersuites"
        )
    # a key that the toolkit makes is EC
    keys = ("auth-ecdsa", "auth-rsa") if of_somebody_else else ("auth-ecdsa",)
    common = {each["name"] for each in client.get_ciphers()}
    if are_needed and not [each for each in context.get_ciphers() if each["auth"] in keys and each["name"] in common]:
        return (
            "[TLS_CIPHERS_UNUSABLE] no client shares one of these with keys that are EC; "
            "add ECDHE-ECDSA-AES256-GCM-SHA384, or allow TLSv1.3"
        )
    return ""
