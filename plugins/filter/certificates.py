"""Filters about certificates and the CAs that sign them."""

from ansible_collections.cistern.core.plugins.plugin_utils.common import certificates, issued


class FilterModule:
    def filters(self):
        found = (
            certificates.alternative_name,
            certificates.default_ca_dir,
            certificates.text_of,
            certificates.trusted_authorities,
        )
        return {"issued_certificate": issued.certificate, **{each.__name__: each for each in found}}
