"""citus_locale. The other files add a worker and restore a backup with the same locale."""

import states
from messages import Message


def test_text_is_sorted_by_the_locale_on_all_nodes(cluster):
    for node in cluster.values():
        assert node.value("SELECT min(name) FROM unnest(ARRAY['Zoe', 'adam']) name") == "adam"


def test_changed_locale_is_refused_before_any_change(playbook, cluster):
    before = states.fingerprint(cluster.values())
    run = playbook.run({"citus_locale": "C.UTF-8", "citus_config": {"work_mem": "5001kB"}}, fails=True)
    assert Message("CITUS_LOCALE_CHANGED", "C.UTF-8", "en_US.UTF-8") in run.messages
    assert states.fingerprint(cluster.values()) == before and run.changed == 0


def test_backup_with_another_locale_is_not_restored(playbook, cluster):
    playbook.run({"cistern_target": "chat"}, name="citus_backup")
    before = states.start_times(cluster.values())
    restore = {"cistern_target": "chat", "citus_restore_to": "latest", "citus_locale": "de_DE.UTF-8"}
    run = playbook.run(restore, name="citus_restore", fails=True)
    assert Message("RESTORE_LOCALE_MISMATCH", "en_US.UTF-8", "de_DE.UTF-8") in run.messages
    assert states.start_times(cluster.values()) == before
