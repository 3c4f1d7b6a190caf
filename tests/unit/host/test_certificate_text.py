"""Reading certificate files on the controller."""

from ansible_collections.cistern.core.plugins.plugin_utils.common import certificates


def test_certificate_text_ends_with_exactly_one_newline(tmp_path):
    (tmp_path / "trusted").mkdir()
    for name, text in {"trusted/b.crt": "B\n\n\n", "trusted/a.crt": "A", "trusted/c.key": "no", "ca.crt": "no"}.items():
        (tmp_path / name).write_text(text, encoding="utf-8")
    assert certificates.read_trusted_cas(str(tmp_path)) == "A\nB\n"
    assert certificates.read_text_file(str(tmp_path / "trusted/a.crt")) == "A\n"
    assert certificates.read_trusted_cas(str(tmp_path / "none")) == ""
