"""The steps that distribute tables. Each runs in a transaction of its own."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from ...host.safety import Effect, Hazard, Step
from ..client import Session
from ..spec import strip_public_schema

_FORCED_ROW_SECURITY = """SELECT oid::regclass::text FROM pg_class
WHERE relforcerowsecurity AND (oid = %s OR oid IN (SELECT relid FROM pg_partition_tree(%s)))"""


@dataclass(frozen=True)
class TableStep(Step[object, object, Session]):
    hazard = Hazard(
        Effect.BLOCKS_WRITES, "Writes to the table wait for one transaction, which keeps the original rows."
    )
    table: str
    oid: int
    # The session settings that the table's foreign keys require.
    settings: dict[str, str]

    def _distribute(self, session: Session, call: str, parameters: Sequence[object]) -> None:
        """Call a function as the table's owner, whose timeouts and row security would prevent the copying of rows."""
        for name, value in {**self.settings, "citus.propagate_set_commands": "local"}.items():
            session.execute("SELECT pg_catalog.set_config(%s, %s, false)", (name, value))
        # Citus repeats these in its sessions on the workers.
        query = (
            "SELECT 'SET LOCAL ' || name || ' = 0' FROM pg_settings WHERE name ~ '(statement|transaction.*)_timeout$'"
        )
        statements = [session.bind(f"PERFORM pg_catalog.{call}", parameters)]
        for table in session.fetch_column(str, _FORCED_ROW_SECURITY, [self.oid] * 2):
            statements.insert(0, f"ALTER TABLE {table} NO FORCE ROW LEVEL SECURITY")
            statements.append(f"ALTER TABLE {table} FORCE ROW LEVEL SECURITY")
        session.execute("DO %s", [f"BEGIN {'; '.join([*session.fetch_column(str, query), *statements])}; END"])


class MakeReferenceTable(TableStep):
    code = "CITUS_TABLE_MAKE_REFERENCE"

    def describe(self) -> str:
        return f"make {strip_public_schema(self.table)} a reference table"

    def apply(self, target: Session) -> None:
        self._distribute(target, "create_reference_table(%s::oid::regclass)", (self.oid,))


@dataclass(frozen=True)
class DistributeTable(TableStep):
    code = "CITUS_TABLE_DISTRIBUTE"
    column: str
    # A keyword of Citus, or the quoted name of `colocated_table`.
    colocate_with: str
    colocated_table: str | None
    shard_count: int | None

    def describe(self) -> str:
        text = f"distribute {strip_public_schema(self.table)} by {self.column}"
        text += f", colocated with {strip_public_schema(self.colocated_table)}" if self.colocated_table else ""
        return text + (f", in {self.shard_count} shards" if self.shard_count else "")

    def apply(self, target: Session) -> None:
        self._distribute(
            target,
            "create_distributed_table(%s::oid::regclass, %s, colocate_with := %s, shard_count := %s)",
            (self.oid, self.column, self.colocate_with, self.shard_count),
        )
