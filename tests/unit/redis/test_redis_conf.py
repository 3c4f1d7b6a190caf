"""Parsing redis.conf, keeping the lines that the server writes, and masking secrets."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import secrets
from ansible_collections.cistern.core.plugins.module_utils.redis import configuration
from ansible_collections.cistern.core.plugins.plugin_utils.redis import directives, schema
from messages import raises

SPECIAL_VALUES = [
    "plain",
    "",
    "two words",
    'a "quoted" word',
    "it's",
    "#1",
    "back\\slash",
    "ends with \\",
    "für dich ✓",
    "tab\there",
    "no-break\u00a0space",
    "next\u0085line",
    "'",
    '"',
]


@pytest.mark.parametrize("word", SPECIAL_VALUES)
def test_value_written_to_redis_conf_parses_back_unchanged_and_can_be_masked(word):
    [line] = directives.format_config_lines({"requirepass": word}, schema.load_directives())
    assert configuration.split_arguments(line) == ["requirepass", word]
    assert list(configuration.parse_directives(line + "\r\n")) == [("requirepass", [word], line + "\r")]
    assert configuration.mask_secrets(line + "\n") == "requirepass (hidden)\n"


@pytest.mark.parametrize(
    "line, words",
    [
        ('save ""', ["save", ""]),
        ("a   b\tc", ["a", "b", "c"]),
        (r'x "\x41\n"', ["x", "A\n"]),
        ("a\u00a0b c\u2003", ["a\u00a0b", "c\u2003"]),
        (r"x 'it\'s \n'", ["x", r"it's \n"]),
        ('x "closed" then', ["x", "closed", "then"]),
        (r'x "\\" "\q\t\r\b\a"', ["x", "\\", "q\t\r\b\a"]),
        (r'x "\x4" "\xzz"', ["x", "x4", "xzz"]),
        (r"x 'a\b'", ["x", r"a\b"]),
        ("x a'b c'", ["x", "ab c"]),
        ("x a\vb\v c", ["x", "a\vb\v", "c"]),
        (" \v\fx", ["x"]),
    ],
)
def test_redis_conf_arguments_are_split_like_redis_server_splits_them(line, words):
    assert configuration.split_arguments(line) == words


@pytest.mark.parametrize(
    "line",
    ['x "open', 'x "open\\"', 'x "closed"then', 'x "closed"t', "x 'open", 'x "open\\', "x 'open\\'", "x 'closed'then"],
)
def test_rejects_redis_conf_line_with_malformed_quotes(line):
    with raises(ValueError, "REDIS_TEXT_AFTER_QUOTE" if "closed" in line else "REDIS_QUOTE_UNCLOSED"):
        configuration.split_arguments(line)
    assert list(configuration.parse_directives(f"# x\n{line}\n")) == [("x", None, line)]


def test_last_value_of_a_repeated_directive_applies_and_directive_names_are_case_insensitive():
    assert configuration.get_directive_value("# port 1\nport 2\nPort 3\n", "port") == "3"
    assert configuration.get_directive_value("save 1 1\n", "port", "none") == "none"


def test_keeps_replicaof_and_user_lines_written_by_the_server():
    on_disk = (
        "port 1\nreplicaof 10.0.0.1 6379\nuser default on #abc ~* &* +@all\nuser app on #def ~* +get\nmaxmemory 5\n"
    )
    assert (
        configuration.preserve_lines_written_by_redis("port 2\n", on_disk)
        == "port 2\nreplicaof 10.0.0.1 6379\nuser app on #def ~* +get\n"
    )


def test_masks_secrets_in_redis_conf():
    text = 'port 1\nrequirepass "a b"\n# requirepass old\nmasterauth x\nuser app on >secret\ntls-key-file-pass p\n'
    shown = configuration.mask_secrets(text)
    assert not any(secret in shown for secret in ("a b", "masterauth x", ">secret", "pass p"))
    assert "port 1" in shown and shown.count(secrets.HIDDEN) == 4


def test_removing_a_directive_deletes_all_its_lines_from_redis_conf():
    assert configuration.remove_directives("dir /a\nport 1\ndir /b\n", ["dir"]) == "port 1\n"


def test_last_line_of_redis_conf_needs_no_trailing_newline():
    assert configuration.split_lines("a\n\nb") == ["a", "", "b"]
    assert configuration.split_lines("a\n\n") == ["a", ""] and configuration.split_lines("") == []


def test_redis_conf_parser_ignores_a_directive_without_a_value():
    text = "dir\ndir /a\ndir\nrequirepass\n"
    assert (
        configuration.get_directive_value(text, "dir") == "/a"
        and configuration.get_directive_value(text, "requirepass") is None
    )
    assert configuration.mask_secrets(text) == text


@pytest.mark.parametrize(
    ("text", "primary"),
    [
        ("port 1\n", ""),
        ("replicaof 10.0.0.1 6379\n", "10.0.0.1 6379"),
        ("slaveof Redis1.Example.COM. 6379\n", "redis1.example.com 6379"),
        ("slaveof 10.0.0.1 6379\nreplicaof 10.0.0.2 6379\n", "10.0.0.2 6379"),
        ("replicaof NO ONE\n", ""),
    ],
)
def test_parses_the_primary_from_replicaof_and_slaveof(text, primary):
    assert configuration.get_replicaof(text) == primary


@pytest.mark.parametrize(
    ("follow", "more"),
    [
        (None, "replicaof 10.0.0.1 6379\nslaveof 10.0.0.2 6379\n"),
        ("10.0.0.3 6379", "replicaof 10.0.0.3 6379\n"),
        ("", ""),
    ],
)
def test_replicaof_line_can_be_kept_replaced_or_removed(follow, more):
    on_disk = "replicaof 10.0.0.1 6379\nslaveof 10.0.0.2 6379\n"
    assert sorted(
        configuration.preserve_lines_written_by_redis("port 2\n", on_disk, follow).splitlines(keepends=True)
    ) == sorted(("port 2\n" + more).splitlines(keepends=True))


def test_rewriting_redis_conf_preserves_the_lines_of_unmanaged_acl_users():
    kept = 'user app on\nuser "broken on\n'
    on_disk = f"user default on\nuser cistern-a on\n{kept}"
    assert configuration.preserve_lines_written_by_redis("user cistern-a off\n", on_disk, ours=["cistern-a"]) == (
        f"user cistern-a off\n{kept}"
    )


def test_resolves_symlinks_in_the_paths_configured_in_redis_conf(tmp_path):
    (tmp_path / "data").mkdir()
    (tmp_path / "link").symlink_to(tmp_path / "data")
    text = f'dir {tmp_path}/link\ndbfilename dump.rdb\nappenddirname aof\nlogfile {tmp_path}//log\nunixsocket ""\n'
    assert configuration.resolve_paths_redis_writes_to(text) == {
        f"{tmp_path}/link": f"{tmp_path}/data",
        f"{tmp_path}/link/dump.rdb": f"{tmp_path}/data/dump.rdb",
        f"{tmp_path}/link/aof": f"{tmp_path}/data/aof",
        f"{tmp_path}/log": f"{tmp_path}/log",
    }
    assert configuration.resolve_paths_redis_writes_to("dbfilename dump.rdb\naclfile /a\n") == {"/a": "/a"}
