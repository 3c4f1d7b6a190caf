"""An existing .env file is updated: the operator's lines, the access to the file and its links are kept."""

import io
import json
import os
import pwd
import shutil
import struct
import tempfile
from pathlib import Path

import dotenv.parser
import pytest
from ansible_collections.cistern.core.plugins.module_utils.app_env import edit, host
from ansible_collections.cistern.core.plugins.module_utils.app_env.spec import MARKER
from hypothesis import given, settings
from hypothesis import strategies as st
from local_host import ModuleFailed, run_module
from messages import extract_codes

OURS = "REDIS_URL=redis://new-secret@h/0\nCACHE_ENABLED=true"
VALUES = {"REDIS_URL": "redis://new-secret@h/0", "CACHE_ENABLED": "true"}
USER = pwd.getpwnam("daemon")


def load(text):
    return dotenv.dotenv_values(stream=io.StringIO(text))


# Text


def test_frozen_key_keeps_its_value_unless_the_file_lacks_it():
    before = edit.update("", "A='old a'\nB=old").text
    after = edit.update(before, edit.keep_values(before, "A=new\nB=new\nC=new", ["A", "C"]))
    assert (load(after.text), after.changed) == ({"A": "old a", "B": "new", "C": "new"}, ["B"])


PIECES = ["A", "B", "export", " ", "\t", "=", "=", "'", '"', "\\", "#", "\n", "\n", "\r\n", "\r", "ü", "\x0b", "x y"]
TEXTS = st.lists(st.sampled_from([*PIECES, "A=1\n", "B='", 'A="']), max_size=12).map("".join)


@given(TEXTS)
@settings(max_examples=500, derandomize=True, deadline=None)
def test_accepts_the_same_files_as_python_dotenv_and_changes_only_the_given_key(text):
    bindings = list(dotenv.parser.parse_stream(io.StringIO(text)))
    if any(each.error for each in bindings):
        with pytest.raises(edit.InvalidLine):
            edit.update(text, "A=new")
        return
    assert [each.key for each in edit.parse(text) if each.key] == [each.key for each in bindings if each.key]
    updated = edit.update(text, "A=new").text
    assert load(updated) == {**load(text), "A": "new"}
    assert edit.update(updated, "A=new").text == updated


@pytest.mark.parametrize(
    "own",
    [
        "",
        "SECRET_KEY=a\nDATABASE_URL=mysql://db\n",
        "# für dich\r\n\r\n  A = b  # c\r\nexport B='x'",
        'KEY="-----\nREDIS_URL=inside\n# cistern.core.app_env: inside\n-----"\nA=1\nA=2\n\n\n',
        "LATIN=\udcfc\nA=a\u2028b\x0c\n",
    ],
)
def test_keeps_the_operators_text_and_restores_it_when_all_keys_are_removed(own):
    updated = edit.update(own, OURS).text
    assert updated.endswith(own) and load(updated) == {**load(own), **VALUES}
    assert edit.update(updated, "").text == own


def test_follows_the_byte_order_mark_line_ending_and_export_of_the_file():
    updated = edit.update("\ufeffexport A=1\r\n", OURS).text
    assert updated.startswith("\ufeff#") and updated.endswith("\r\nexport CACHE_ENABLED=true\r\nexport A=1\r\n")
    assert updated.count("\n") == updated.count("\r\n")


def test_replaces_every_occurrence_of_a_key_in_place():
    change = edit.update("A=1\nexport REDIS_URL='o\nld'# why\nB=${REDIS_URL}\nREDIS_URL=older", "REDIS_URL=new")
    assert change.text.endswith("\nA=1\nexport REDIS_URL=new # why\nB=${REDIS_URL}\nREDIS_URL=new")
    assert change.replaced == ["REDIS_URL"] and edit.update(change.text, "REDIS_URL=newer").replaced == []


def test_operators_lines_can_refer_to_a_new_key_and_its_removal_is_reported():
    updated = edit.update("BROKER=${REDIS_URL}\n", OURS).text
    assert load(updated)["BROKER"] == VALUES["REDIS_URL"]
    assert edit.update(updated, "").dangling == ["REDIS_URL"]


@pytest.mark.parametrize("line", ["CACHE_ENABLED=true\n", 'CACHE_ENABLED="true"\n'])
def test_line_that_already_had_the_value_remains_the_operators(line):
    change = edit.update(line, OURS)
    assert change.changed == [] and edit.update(change.text, "").text == line


def test_omitted_key_loses_only_the_line_that_cistern_wrote():
    written = edit.update("", OURS).text
    for text in (written + "REDIS_URL=mine\n", written.replace(VALUES["REDIS_URL"], "mine")):
        change = edit.update(text, "CACHE_ENABLED=true")
        assert load(change.text)["REDIS_URL"] == "mine" and "new-secret" not in change.text


# The module


@pytest.fixture
def env():
    """The path of an .env file in a directory that other users can enter."""
    directory = Path(tempfile.mkdtemp())
    directory.chmod(0o755)
    yield directory / ".env"
    shutil.rmtree(directory)


def write(path, text, mode=0o600, owner=None):
    path.write_text(text, encoding="utf-8")
    path.chmod(mode)
    if owner:
        os.chown(path, owner.pw_uid, owner.pw_gid)


def read_directory(path):
    return {each.name: each.read_bytes() for each in path.parent.iterdir() if each.is_file()}


def run(path, **options):
    """Run the module in check mode, which must change nothing and predict the result, and then for real."""
    options = {"path": str(path), "assignments": OURS, "files": [], **options}
    before = read_directory(path)
    predicted = run_module("env_file", options, check=True)
    assert read_directory(path) == before
    assert run_module("env_file", options) == predicted
    assert not run_module("env_file", options)["changed"]
    assert "secret" not in json.dumps(predicted)
    return predicted


def assert_refused(path, code, **options):
    before = read_directory(path)
    for check in (True, False):
        with pytest.raises(ModuleFailed, match=code) as failure:
            run_module("env_file", {"path": str(path), "assignments": OURS, "files": [], **options}, check)
        assert "secret" not in json.dumps(failure.value.result) and read_directory(path) == before


def test_replaced_value_is_reported_and_every_former_file_is_copied(env):
    for copy in (".env.before-cistern", ".env.before-cistern-2"):
        write(env, own := f"SECRET_KEY=own-secret\nREDIS_URL=old-secret{copy}\n")
        result = run(env)
        assert extract_codes(result["warnings"][0]) == ["APP_ENV_REPLACED"] and copy in result["warnings"][0]
        assert env.with_name(copy).read_text() == own and env.with_name(copy).stat().st_mode & 0o077 == 0
    [diff] = result["diff"]
    assert (list(load(diff["before"])), list(load(diff["after"]))) == (["REDIS_URL"], list(VALUES))
    assert run(env, assignments="REDIS_URL=rotated")["warnings"] == [] and len(read_directory(env)) == 3


@pytest.mark.parametrize("key", ["REDIS_URL", "DATABASE_URL", "LONG" * 20])
@pytest.mark.parametrize("others", ["", "CACHE_ENABLED=true"])
def test_key_that_the_operator_had_stays_and_its_copy_is_named(env, key, others):
    write(env.with_name(".env.before-cistern"), "unrelated")
    write(env, own := f"export {key}=old-secret # old\nB=other-secret\n")
    run(env, assignments=f"{key}=new-secret\nADDED=1\n{others}")
    run(env, assignments=f"{key}=rotated-secret\nADDED=2\nB=2\n{others}")
    [warning] = run(env, assignments=f"B=2\n{others}")["warnings"]
    assert load(env.read_text()) == {key: "rotated-secret", "B": "2", **load(others)}
    assert f"\nexport {key}=rotated-secret # old\n" in env.read_text()
    assert extract_codes(warning) == ["APP_ENV_KEY_RELEASED"] and key in warning
    assert f"{env}.before-cistern-2" in warning and env.with_name(".env.before-cistern-2").read_text() == own
    [warning] = run(env, assignments=others)["warnings"]
    assert f"{env}.before-cistern-3" in warning and load(env.read_text())[key] == "rotated-secret"
    assert run(env, assignments=others)["warnings"] == []


@pytest.mark.parametrize("line", ["REDIS_URL=\n", "REDIS_URL\n"])
def test_key_that_the_operator_had_without_a_value_stays(env, line):
    write(env, line)
    run(env)
    result = run(env, assignments="", omitted=["REDIS_URL"])
    assert load(env.read_text()) == {"REDIS_URL": VALUES["REDIS_URL"]} and result["own_logins"] == ["REDIS_URL"]
    [warning] = result["warnings"]
    assert extract_codes(warning) == ["APP_ENV_KEY_RELEASED"] and "before-cistern" not in warning


def test_line_restored_from_the_copy_stays_without_a_warning(env):
    write(env, own := "REDIS_URL=old-secret\n")
    run(env)
    write(env, env.read_text().replace(VALUES["REDIS_URL"], "old-secret"))
    assert run(env, assignments="")["warnings"] == [] and env.read_text() == own


@pytest.mark.parametrize(("own", "ours"), [("redis_url", "REDIS_URL"), ("DEBUG", "Debug")])
def test_warns_about_a_key_that_differs_only_in_case(env, own, ours):
    write(env, f"{own}=old-secret\nother=1\nOTHER=2\n")
    for _ in range(2):
        [warning] = run(env, assignments=f"{ours}=new-secret")["warnings"]
        assert extract_codes(warning) == ["APP_ENV_KEY_AMBIGUOUS"] and own in warning and "OTHER" not in warning
    assert run(env, assignments="")["warnings"] == [] and load(env.read_text())[own] == "old-secret"


@pytest.mark.parametrize("line", ["B='own-secret", "own-secret here", "source own-secret", "B=own-secret\0"])
def test_refuses_a_file_that_cannot_be_parsed(env, line):
    write(env, f"A=1\n{line}\n")
    policy = {"path": f"{env.parent}/policy.json", "owner": "", "group": "", "mode": "0640", "content": MARKER}
    assert_refused(env, r"APP_ENV_UNPARSABLE\] line 2 ", files=[policy])


def test_copies_a_neighboring_file_only_if_cistern_did_not_write_it(env):
    write(env, "")
    write(ca := env.with_name("citus-ca.crt"), "own-secret")
    for number, warnings in enumerate([1, 0]):
        file = {"path": str(ca), "owner": "", "group": "", "mode": "0644", "content": f"{MARKER} {number}"}
        assert len(run(env, files=[file])["warnings"]) == warnings and ca.read_text() == file["content"]
    assert env.with_name("citus-ca.crt.before-cistern").read_text() == "own-secret" and len(read_directory(env)) == 3


def test_reports_omitted_logins_that_the_operator_sets(env):
    write(env, "REDIS_PASSWORD=own-secret\n")
    assert run(env, omitted=["REDIS_PASSWORD", "DATABASE_URL"])["own_logins"] == ["REDIS_PASSWORD"]


@pytest.mark.root
@pytest.mark.parametrize(("mode", "kept", "warnings"), [(0o400, 0o400, 0), (0o640, 0o640, 0), (0o644, 0o640, 1)])
def test_keeps_the_owner_and_mode_except_for_access_by_all_users(env, mode, kept, warnings):
    write(env, "A=1\n", mode, USER)
    policy = {"path": f"{env.parent}/policy.json", "owner": "", "group": "", "mode": "0640", "content": MARKER}
    assert len(run(env, files=[policy])["warnings"]) == warnings and env.stat().st_mode & 0o777 == kept
    assert {(each.stat().st_uid, each.stat().st_gid) for each in env.parent.iterdir()} == {(USER.pw_uid, USER.pw_gid)}


@pytest.mark.root
@pytest.mark.parametrize("owner", [(54321, 54322), (0, 54322), (54321, 0)])
def test_keeps_an_owner_or_group_that_exists_only_in_a_container(env, owner):
    write(env, "A=1\n", 0o640)
    for path in (env, env.parent):
        os.chown(path, *owner)
    env.parent.chmod(0o750)
    run(env)
    assert (env.stat().st_uid, env.stat().st_gid) == owner and load(env.read_text()) == {"A": "1", **VALUES}


@pytest.mark.root
def test_requires_the_owner_if_the_application_would_lose_access(env):
    write(env, "A=1\n", 0o644)
    assert_refused(env, "APP_ENV_OWNER_REQUIRED")
    run(env, owner=USER.pw_name)
    assert env.owner() == USER.pw_name
    assert_refused(env, "APP_ENV_OWNER_REQUIRED", has_client_key=True)


@pytest.mark.root
@pytest.mark.parametrize(
    ("owner", "mode", "group", "is_refused"),
    [
        ((USER.pw_uid, 0), 0o600, "", True),
        ((0, USER.pw_gid), 0o640, "", True),
        ((0, 0), 0o644, "daemon", True),
        ((0, USER.pw_gid), 0o600, "", False),
        ((0, 0), 0o640, "", False),
    ],
)
def test_client_key_requires_the_owner_unless_only_root_reads_the_file(env, owner, mode, group, is_refused):
    write(env, "A=1\n", mode)
    os.chown(env, *owner)
    if is_refused:
        assert_refused(env, "APP_ENV_OWNER_REQUIRED", group=group, has_client_key=True)
    assert run(env, owner=USER.pw_name if is_refused else "", group=group, has_client_key=True)["changed"]


def test_keeps_the_acl(env):
    write(env, "A=1\n")
    # The owner, USER, the group, the mask and other users; see include/uapi/linux/posix_acl_xattr.h.
    entries = [(1, 6, -1), (2, 4, USER.pw_uid), (4, 0, -1), (16, 4, -1), (32, 0, -1)]
    acl = struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *each) for each in entries)
    os.setxattr(env, host.ACL, acl)
    assert run(env)["changed"] and os.getxattr(env, host.ACL) == acl


def test_updates_the_target_of_a_trusted_link(env):
    env.symlink_to("shared")
    assert_refused(env, "FILE_NOT_REGULAR")
    write(env.with_name("shared"), "A=1\n")
    run(env)
    assert env.is_symlink() and load(env.read_text()) == {"A": "1", **VALUES}


@pytest.mark.root
@pytest.mark.parametrize(
    ("trick", "code"),
    [
        ("own link", "FILE_LINK_UNTRUSTED"),
        ("renamed link", "FILE_LINK_FOREIGN"),
        ("hard link", "FILE_LINK_FOREIGN"),
        ("renamed file", "APP_ENV_FILE_FOREIGN"),
        ("pipe", "FILE_NOT_REGULAR"),
    ],
)
def test_application_cannot_read_or_change_a_file_of_root(env, trick, code):
    os.chown(env.parent, USER.pw_uid, USER.pw_gid)
    write(victim := env.with_name("victim"), "TOKEN=root-secret\n", 0o644 if trick == "renamed link" else 0o600)
    if trick in ("own link", "renamed link"):
        env.symlink_to(victim)
        os.lchown(env, USER.pw_uid if trick == "own link" else 0, -1)
    elif trick == "pipe":
        os.mkfifo(env)
    else:
        (os.link if trick == "hard link" else os.rename)(victim, env)
    assert_refused(env, code, owner=USER.pw_name)


@pytest.mark.root
def test_file_with_only_cisterns_keys_can_be_given_to_the_application(env):
    os.chown(env.parent, USER.pw_uid, USER.pw_gid)
    run(env)
    run(env, owner=USER.pw_name)
    assert env.owner() == USER.pw_name


# Leftovers


@pytest.mark.root
def test_reports_a_former_file_until_it_is_deleted_or_used_again(tmp_path):
    old, new, key = (tmp_path / name for name in ("old.env", "new.env", "app.key"))

    def list_reported(path, name="app1", **options):
        warnings = run(path, host=name, records=str(tmp_path / "records"), **options)["warnings"]
        assert set(extract_codes(warnings)) <= {"APP_ENV_FORMER_FILE"}
        return [each for each in (old, new, key) if any(str(each) in text for text in warnings)]

    write(key, "")
    assert list_reported(old, client_key=str(key)) == []
    assert list_reported(new) == list_reported(new) == [old, key]
    key.unlink()
    assert list_reported(old) == [new]
    assert list_reported(new, "app2") == list_reported(old) == []


@pytest.mark.root
def test_reports_a_former_cache_policy(tmp_path):
    policy = {"path": str(tmp_path / "policy.json"), "owner": "", "group": "", "mode": "0640", "content": "{}"}
    options = {"host": "app1", "records": str(tmp_path / "records")}
    assert not run(tmp_path / ".env", files=[policy], **options)["warnings"]
    [warning] = run(tmp_path / ".env", **options)["warnings"]
    assert policy["path"] in warning


@pytest.mark.root
def test_former_path_that_links_to_the_file_is_not_reported(tmp_path):
    old, new, options = tmp_path / "old.env", tmp_path / "new.env", {"host": "app1", "records": f"{tmp_path}/records"}
    run(old, **options)
    old.rename(new)
    old.symlink_to(new)
    assert run(new, **options)["warnings"] == []


def test_reports_a_proxy_that_the_inventory_does_not_declare(tmp_path):
    units = {"redis": str(tmp_path / "redis.service"), "citus": str(tmp_path / "citus.service")}
    write(tmp_path / "citus.service", "")
    write(tmp_path / ".env", "")
    assert extract_codes(run(tmp_path / ".env", undeclared_proxies=units)["warnings"]) == ["PROXY_UNDECLARED"]


@pytest.mark.parametrize(
    ("before", "after", "restarts"),
    [
        ("B=1\nA=2", "A=2\nB=1", False),
        ("REDIS_URL=redis+sentinel://:pw@b:1,a:1/cache", "REDIS_URL=redis+sentinel://:pw@a:1,b:1/cache", False),
        ("REDIS_SENTINELS='[::2]:1,[::1]:1'", "REDIS_SENTINELS='[::1]:1,[::2]:1'", False),
        ("URL='postgresql:///db?host=b,a&port=1,1'", "URL='postgresql:///db?host=a,b&port=1,1'", False),
        ("REDIS_SENTINELS=b:1,a:1", "REDIS_SENTINELS=a:1,c:1", True),
        ("REDIS_PASSWORD=b,a", "REDIS_PASSWORD=a,b", True),
        ("LANGUAGES=en,de", "LANGUAGES=de,en", True),
    ],
)
def test_new_order_of_keys_or_servers_needs_no_restart(tmp_path: Path, before: str, after: str, restarts: bool) -> None:
    login = {"keys": ["URL"], "owner_roles": ["a"], "data_roles": ["b"], "is_default": False, "is_missing": False}
    options = {"path": str(tmp_path / ".env"), "files": [], "database_login": {**login, "migration_files": []}}
    write(tmp_path / ".env", "")  # a new file would belong to root
    run_module("env_file", {**options, "assignments": before})
    result = run_module("env_file", {**options, "assignments": after})
    assert (result["changed"], result["needs_restart"]) == (True, restarts)


@pytest.mark.parametrize(("after", "restarts"), [({"a": 1, "b": 2}, False), ({"a": 2, "b": 1}, True)])
def test_new_order_in_the_cache_policy_needs_no_restart(tmp_path: Path, after: dict[str, int], restarts: bool) -> None:
    write(env := tmp_path / ".env", "")
    for families in ({"b": 2, "a": 1}, after):
        policy = {"path": f"{tmp_path}/cache-policy.json", "owner": env.owner(), "group": env.group(), "mode": "0640"}
        policy["content"] = json.dumps({"_": MARKER, "families": families})
        result = run_module("env_file", {"path": str(env), "assignments": OURS, "files": [policy]})
    assert (result["changed"], result["needs_restart"]) == (True, restarts)
