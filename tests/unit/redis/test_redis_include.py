"""What a redis.conf includes counts where the server reads it; what an ACL file makes of the user `default`."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis import acl_file as redis_acl_file
from ansible_collections.cistern.core.plugins.module_utils.redis import commands as redis_commands
from ansible_collections.cistern.core.plugins.module_utils.redis import conf as redis_conf
from ansible_collections.cistern.core.plugins.module_utils.redis import include as redis_include
from messages import Message, raises


@pytest.fixture
def folder(tmp_path):
    (tmp_path / "local.conf").write_text("# a comment\nmaxclients 500\nappendonly yes\n", encoding="utf-8")
    (tmp_path / "a.conf").write_text(f'include "{tmp_path}/local.conf"\nmaxclients 600\n', encoding="utf-8")
    (tmp_path / "loop.conf").write_text(f"include {tmp_path}/loop.conf\n", encoding="utf-8")
    (tmp_path / "renames.conf").write_text("Rename-Command FLUSHALL x\n", encoding="utf-8")
    (tmp_path / "relative.conf").write_text("include local.conf\n", encoding="utf-8")
    (tmp_path / "nested.conf").write_text(f"include {tmp_path}/gone.conf\n", encoding="utf-8")
    (tmp_path / "replica.conf").write_text("\nreplicaof 10.0.0.1 6379\n", encoding="utf-8")
    return tmp_path


def test_what_is_included_counts_where_it_stands(folder):
    text = redis_include.expanded(f"maxclients 400\nINCLUDE {folder}/a.conf\nport 6380\n")
    assert redis_conf.value(text, "maxclients") == "600" and redis_conf.value(text, "appendonly") == "yes"
    assert redis_conf.value(redis_include.expanded(f"include {folder}/local.conf\nmaxclients 7\n"), "maxclients") == "7"
    assert "include" not in text.lower()


def test_a_pattern_stands_for_all_its_files_and_none_is_none(folder):
    (folder / "z").mkdir()
    for number in (2, 1):
        (folder / "z" / f"{number}.conf").write_text(f"hz {number}0\n", encoding="utf-8")
    assert redis_conf.value(redis_include.expanded(f"include {folder}/z/*.conf\n"), "hz") == "20"
    assert redis_include.expanded(f"include {folder}/nobody/*.conf\n") == ""


@pytest.mark.parametrize(
    ("name", "error"),
    [
        ("missing.conf", ["REDIS_INCLUDE_UNREADABLE", "missing.conf", "redis_config"]),
        ("loop.conf", ["REDIS_INCLUDE_CYCLE", "loop.conf"]),
        ("replica.conf", ["REDIS_INCLUDE_FORBIDDEN_DIRECTIVE", ["replica.conf", 2], "replicaof"]),
        ("renames.conf", ["REDIS_INCLUDE_FORBIDDEN_DIRECTIVE", ["renames.conf", 1], "rename-command", "redis_config"]),
        ("relative.conf", ["REDIS_INCLUDE_RELATIVE_PATH", ["relative.conf", 1], "local.conf"]),
        ("nested.conf", ["REDIS_INCLUDE_UNREADABLE", "gone.conf", "nested.conf"]),
    ],
)
def test_what_cannot_be_included(folder, name, error):
    with raises(redis_include.Unreadable, *error):
        redis_include.expanded(f"include {folder}/{name}\n")


def test_a_file_that_the_server_may_not_read_is_told(folder):
    for above in [folder, *folder.parents][:4]:
        if str(above) not in ("/", "/tmp"):
            above.chmod(0o755)
    (folder / "local.conf").chmod(0o600)
    with raises(redis_include.Unreadable, "REDIS_INCLUDE_PERMISSION_DENIED", "0600", folder.owner(), "nobody"):
        redis_include.expanded(f"include {folder}/local.conf\n", user="nobody")
    (folder / "local.conf").chmod(0o644)
    assert "500" in redis_include.expanded(f"include {folder}/local.conf\n", user="nobody")


SHA = redis_acl_file.digest("secret")


@pytest.mark.parametrize(
    ("line", "error"),
    [
        ("", ["ACL_FILE_DEFAULT_NOPASS"]),
        ("user other on >x ~* +@all", ["ACL_FILE_DEFAULT_NOPASS"]),
        ("user default on nopass ~* +@all", ["ACL_FILE_DEFAULT_NOPASS"]),
        ("user default off #aa ~* +@all", ["ACL_FILE_DEFAULT_DISABLED"]),
        ("user default off nopass", ["ACL_FILE_DEFAULT_DISABLED"]),
        ("user default on ~* +@all", ["ACL_FILE_DEFAULT_DISABLED"]),
        (f"user default on #{SHA} ~* +@read", ["ACL_FILE_DEFAULT_RESTRICTED", "ACL"]),
        (f"user default on #{SHA} nopass +@all", ["ACL_FILE_DEFAULT_NOPASS"]),
        (f"user default on #{SHA} ~* &* +@all !{SHA}", ["ACL_FILE_DEFAULT_DISABLED"]),
        (f"user default on #{SHA} ~* &* +@all reset", ["ACL_FILE_DEFAULT_DISABLED"]),
        (f"user default on #{SHA} ~* &* +@all -config|set", ["ACL_FILE_DEFAULT_RESTRICTED", "CONFIG"]),
        (f"user default on #{SHA} ~* &* +@all -@dangerous", ["ACL_FILE_DEFAULT_RESTRICTED", "ACL"]),
        (f"user default on #{SHA} ~* &* +@all -psync", ["ACL_FILE_DEFAULT_RESTRICTED", "PSYNC"]),
        (f"user default on #{SHA} ~* &* +@all +acl -@admin", ["ACL_FILE_DEFAULT_RESTRICTED", "ACL"]),
        (f"user default on #{SHA} ~* +@all", ["ACL_FILE_DEFAULT_RESTRICTED", "__sentinel__:hello"]),
        (f"user default on #{SHA} ~* &* -@all (+@all ~*)", ["ACL_FILE_DEFAULT_RESTRICTED", "ACL"]),
    ],
)
def test_a_default_that_is_no_use(line, error):
    with raises(redis_acl_file.Unusable, *error):
        redis_acl_file.judge("/etc/redis/users.acl", redis_acl_file.of_default(line, channels=False), "sentinel")


def test_a_default_that_is_well():
    for line in (
        f"user default on #{SHA} ~* &* +@all",
        f"user default on nopass #{SHA} &__sentinel__:hello +@all -flushall -@geo",
        f"user default on #{SHA} &* +@all -@dangerous " + " +".join(["", *redis_commands.needed("sentinel")]),
        "  user default on >secret allkeys allchannels allcommands (+get ~x)\r",
    ):
        state = redis_acl_file.of_default(f"user a on >b\n{line}\n", channels=False)
        redis_acl_file.judge("users.acl", state, "sentinel")
        assert state["digests"] == {SHA}
    # without Sentinel nobody needs a channel
    redis_acl_file.judge("users.acl", redis_acl_file.of_default(f"user default on #{SHA} +@all", channels=False))


def test_a_shadow_is_asked_as_default_and_reads_every_line():
    text = redis_acl_file.for_shadow("# a comment\nuser default off +@all\nuser app on #aa ~app:* +@read\n")
    assert text.split("\n") == [
        "# a comment",
        "user cistern-default off +@all",
        "user app on #aa ~app:* +@read",
        "",
        "user default on nopass ~* +@all",
        "",
    ]


def test_what_the_server_says_of_a_file_is_told_of_that_file():
    says = (
        "7:M 27 Nov 2026 22:08:13.343 # Aborting Redis startup because of ACL errors: /proc/self/fd/5:1: Error in "
        "applying operation '+@foo': Unknown command or category name in ACL. WARNING: ACL errors detected, no change\n"
    )
    with raises(redis_acl_file.Unusable, "ACL_FILE_REJECTED", ["users.acl:1: Error in applying", "+@foo"]):
        redis_acl_file.refuse_complaint(says, "/proc/self/fd/5", "users.acl")
    assert redis_acl_file.refuse_complaint("*** FATAL CONFIG FILE ERROR", "/proc/self/fd/5", "users.acl") is None


@pytest.mark.parametrize(
    ("line", "wrong"),
    [
        ("", False),
        (f"user default on #{SHA} ~* &* +@all", False),
        (f"user default on #aa #{SHA} ~* &* +@all", True),
        ("user default on nopass ~* &* +@all", True),
        ("user default on #aa ~* &* +@all", True),
        (f"user default off #{SHA} ~* &* +@all", True),
    ],
)
def test_a_line_of_default_in_a_redis_conf(line, wrong):
    assert redis_acl_file.contradicts(f"requirepass secret\n{line}\n", "secret") is wrong


def test_users_move_with_their_server(tmp_path):
    path = tmp_path / "users.acl"
    path.write_text(f"user default on #{SHA} +@all\nuser app on #aa +@read\n", encoding="utf-8")
    conf = "port 6379\nuser app on #aa +@read\n"
    redis_acl_file.refuse_lost_users("redis.conf", ["app", "default"], str(path))
    with raises(redis_acl_file.Unusable, "ACL_FILE_USERS_MISSING", "b, c", "redis.conf"):
        redis_acl_file.refuse_lost_users("redis.conf", ["b", "app", "c"], str(path))
    assert redis_acl_file.with_users(conf, "", str(path)) == "port 6379\n"
    # and back: what the file had is in redis.conf then
    kept = redis_conf.with_server_lines("", redis_acl_file.with_users("port 6379\n", str(path), ""))
    assert kept == "user app on #aa +@read\n"


def test_a_file_that_everybody_reads_is_told(tmp_path):
    path = tmp_path / "users.acl"
    path.touch()
    path.chmod(0o644)
    assert redis_acl_file.risks(str(path)) == [Message("ACL_FILE_WORLD_READABLE", f"chmod o= {path}")]
    path.chmod(0o640)
    assert redis_acl_file.risks(str(path)) == []
