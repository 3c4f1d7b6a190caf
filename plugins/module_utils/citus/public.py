"""The query for the privileges of PUBLIC that lead to Citus's metadata, to other nodes or to the owner. Does no I/O.

Each row is an access.Correction. The query runs in the application's database, on each node.
"""

from __future__ import annotations

from collections.abc import Collection

# Citus grants nearly all its functions to PUBLIC, and many check no privilege. PUBLIC keeps only the immutable ones,
# such as aggregates and operators, and these. A function that a later release adds is therefore the owner's.
SHARED_FUNCTIONS = (
    # Citus calls these as the client to run a query; see its executor/ and utils/resource_lock.c.
    "assign_distributed_transaction_id",
    "citus_extradata_container",
    "citus_table_is_visible",
    "fetch_intermediate_results",
    "lock_relation_if_exists",
    "lock_shard_metadata",
    "lock_shard_resources",
    "read_intermediate_result",
    "read_intermediate_results",
    "relation_is_a_known_shard",
    "worker_hash",
    "worker_last_saved_explain_analyze",
    "worker_nextval",
    "worker_partition_query_result",
    "worker_save_query_explain_analyze",
    # Every DROP calls these, also that of a temporary table. They refuse another role's object that still exists.
    "citus_drop_all_shards",
    "master_remove_distributed_table_metadata_from_workers",
    "master_remove_partition_metadata",
    "master_unmark_object_distributed",
    "notify_constraint_dropped",
    # These only read, mostly for views such as citus_shards. column_to_column_name(), which citus_tables calls, is
    # missing because it parses its argument as a node tree, and can crash the server.
    "citus_backend_gpid",
    "citus_get_active_worker_nodes",
    "citus_is_coordinator",
    "citus_relation_size",
    "citus_shard_sizes",
    "citus_table_size",
    "citus_total_relation_size",
    "citus_version",
    "get_shard_id_for_distribution_column",
    "shard_name",
    "time_partition_range",
    "worker_partitioned_relation_size",
    "worker_partitioned_relation_total_size",
    "worker_partitioned_table_size",
)

_FUNCTIONS = """
SELECT format('restrict %s functions of Citus to the owner', count(*)),
    format('GRANT EXECUTE ON ROUTINE %s TO pg_database_owner; REVOKE EXECUTE ON ROUTINE %1$s FROM PUBLIC',
        string_agg(p.oid::regprocedure::text, ', '))
FROM pg_extension e JOIN pg_depend d ON (d.refclassid, d.refobjid, d.deptype) = (e.tableoid, e.oid, 'e')
    JOIN pg_proc p ON (p.tableoid, p.oid) = (d.classid, d.objid)
WHERE extname = 'citus' AND provolatile <> 'i' AND proname <> ALL ('{{{shared}}}')
    AND has_function_privilege('public', p.oid, 'EXECUTE')
HAVING count(*) > 0"""
# A temporary table takes precedence in the owner's SECURITY DEFINER functions and triggers, and its own triggers then
# run as the owner. A large object belongs to its creator, so the owner could not dump it. The owner, the users of
# citus_users and the operator's roles keep both privileges. PUBLIC has CREATE in a database from PostgreSQL 14.
_DEFINITIONS = """
SELECT format('revoke %s from PUBLIC', privilege), format('REVOKE %s FROM PUBLIC', privilege) || (
    SELECT string_agg(format('; GRANT %s TO %I', privilege, rolname), '')
    FROM pg_roles r WHERE rolname = 'pg_database_owner' OR NOT rolsuper AND NOT starts_with(rolname, 'pg_') AND (
        rolname = ANY ('{{{groups}}}') OR rolname <> ALL ('{{{managed}}}') AND NOT EXISTS (
            SELECT FROM pg_auth_members WHERE member = r.oid AND pg_get_userbyid(roleid) = ANY ('{{{groups}}}'))))
FROM (SELECT format('TEMPORARY ON DATABASE %I', current_database())
    WHERE has_database_privilege('public', current_database(), 'TEMPORARY')
    UNION ALL SELECT format('EXECUTE ON FUNCTION %s', oid::regprocedure) FROM pg_proc
    WHERE proname IN ('lo_creat', 'lo_create', 'lo_from_bytea') AND pronamespace = 'pg_catalog'::regnamespace
        AND has_function_privilege('public', oid, 'EXECUTE')) granted (privilege)
UNION ALL
SELECT 'restrict CREATE in the schema public to the owner',
    'GRANT CREATE ON SCHEMA public TO pg_database_owner; REVOKE CREATE ON SCHEMA public FROM PUBLIC'
WHERE has_schema_privilege('public', to_regnamespace('public'), 'CREATE')"""


def build_query(managed: Collection[str], groups: Collection[str]) -> str:
    """`managed` has the roles that Cistern manages, and `groups` those that hold the privileges of citus_users."""
    definitions = _DEFINITIONS.format(managed=",".join(managed), groups=",".join(groups))
    return f"({_FUNCTIONS.format(shared=','.join(SHARED_FUNCTIONS))}) UNION ALL ({definitions})"
