"""Filters for certificates and certificate authorities."""

from ..plugin_utils.common import certificates


class FilterModule:
    def filters(self) -> dict[str, object]:
        return {
            "alternative_name": certificates.format_subject_alternative_name,
            "default_ca_dir": certificates.get_default_ca_dir,
        }
