"""Django and Alembic migrate as in docs/applications/migrations.md, and the data login then uses the new tables."""

import os
import subprocess
import sys
from pathlib import Path

import doc_pages
import psycopg2
import pytest
from local_citus import APPLICATION, DATA_LOGIN, DATABASE

pytestmark = pytest.mark.real_citus
BLOCKS = list(doc_pages.FENCED.finditer(doc_pages.text_of(doc_pages.ROOT / "docs/applications/migrations.md")))
FILES = {each["text"].partition("\n")[0][2:]: each["text"] for each in BLOCKS if each["kind"] == "python"}
DJANGO_COMMAND, ALEMBIC_COMMAND = (each["text"] for each in BLOCKS if each["kind"] == "sh")
DISTRIBUTED = "SELECT logicalrelid::text FROM pg_dist_partition WHERE partmethod = 'h' ORDER BY 1"
DJANGO_WORK = """
from django.contrib.auth.models import User
from django.db import transaction
from chat.models import Message, Room
with transaction.atomic():
    user = User.objects.create_user("ada")
    for name in "abcdef":
        Message.objects.create(room=Room.objects.create(name=name), sender=user, body=name)
room = Room.objects.get(name="a")
Message.objects.update_or_create(room_id=room.id, body="a", defaults={"likes": 1})
room.delete()
print(*Message.objects.filter(sender__username="ada").order_by("body").values_list("room__name", flat=True))
user.delete()
print(Message.objects.count())
"""
FIRST_REVISION = """
import sqlalchemy as sa
from alembic import op

revision, down_revision = "0001", None


def upgrade():
    op.execute("CREATE SCHEMA billing")
    state = sa.Column("state", sa.Enum("open", "paid", name="state"))
    op.create_table("invoices", sa.Column("id", sa.BigInteger, primary_key=True), state, schema="billing")
"""


class Project:
    """A directory whose commands have the application's DATABASE_URL, and a file with the owner's."""

    def __init__(self, directory, node):
        self.directory = directory
        url = f"postgresql://{{}}@{node.address}:{node.port}/{DATABASE}"
        self.write("owner.env", f"DATABASE_URL='{url.format(APPLICATION)}'\n")
        path = f"{Path(sys.executable).parent}:{os.environ['PATH']}"
        self.environment = {"PATH": path, "DATABASE_URL": url.format(DATA_LOGIN)}

    def write(self, name, text=None):
        with (self.directory / name).open("a") as file:
            file.write(FILES[name] if text is None else text)

    def attempt(self, script):
        script = script.replace("/etc/cistern-migrate/srv/app/.env", "./owner.env")
        options = {"cwd": self.directory, "env": self.environment, "capture_output": True, "text": True}
        return subprocess.run(["sh", "-ec", script], **options)

    def run(self, script):
        done = self.attempt(script)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout


def test_django_project_is_migrated_by_the_owner_and_runs_with_the_data_login(empty_cluster, tmp_path):
    project = Project(tmp_path, empty_cluster.coordinator)
    project.run("django-admin startproject shop .; python manage.py startapp chat")
    project.write("shop/settings.py", FILES["settings.py"] + "INSTALLED_APPS += ['chat']\n")
    project.write("chat/models.py")
    project.run("python manage.py makemigrations chat")
    project.write("chat/migrations/0002_distribute.py")
    assert "permission denied for schema public" in project.attempt("python manage.py migrate").stderr
    project.run(DJANGO_COMMAND)
    assert empty_cluster.sql(DISTRIBUTED) == [("chat_message",), ("chat_room",)]
    project.write("chat/models.py", "    likes = models.IntegerField(default=0, db_index=True)\n")
    project.run("python manage.py makemigrations chat")
    project.run("sed -i s/IntegerField/PositiveIntegerField/ chat/models.py; python manage.py makemigrations chat")
    project.run(DJANGO_COMMAND)
    project.write("work.py", DJANGO_WORK)
    assert project.run("python manage.py shell --no-imports < work.py").splitlines() == ["b c d e f", "0"]


def test_alembic_distributes_a_table_with_a_new_schema_type_and_serial_column(empty_cluster, tmp_path):
    project = Project(tmp_path, empty_cluster.coordinator)
    project.run("alembic init migrations; rm migrations/env.py")
    project.write("migrations/env.py")
    project.write("migrations/versions/0001_create.py", FIRST_REVISION)
    project.write("migrations/versions/0002_distribute.py")
    project.run(ALEMBIC_COMMAND)
    assert empty_cluster.sql(DISTRIBUTED) == [("billing.invoices",)]
    insert = "INSERT INTO billing.invoices (state) SELECT 'open' FROM generate_series(1, 40)"
    assert empty_cluster.value(f"{insert}; SELECT count(*) FROM billing.invoices", user=DATA_LOGIN) == 40


@pytest.mark.parametrize(
    ("create", "table"),
    [
        ("CREATE SCHEMA fresh; CREATE TABLE fresh.things (id int, value text)", "fresh.things"),
        ("CREATE TYPE mood AS ENUM ('ok'); CREATE TABLE things (id serial, value mood)", "things"),
    ],
)
def test_new_schema_or_type_beside_a_serial_column_needs_a_second_transaction(empty_cluster, create, table):
    distribute = f"SELECT create_distributed_table('{table}', 'id')"
    with pytest.raises(psycopg2.Error, match="must be superuser|permission denied|does not exist"):
        empty_cluster.sql(f"{create}; {distribute}", user=APPLICATION)
    for statement in (create, distribute):
        empty_cluster.sql(statement, user=APPLICATION)
    empty_cluster.sql(f"INSERT INTO {table} VALUES (1, 'ok')", user=DATA_LOGIN)


def test_one_transaction_creates_and_distributes_a_table_with_a_new_type_and_an_identity_column(empty_cluster):
    empty_cluster.sql(
        "CREATE TYPE mood AS ENUM ('ok'); CREATE TABLE things (id bigint GENERATED ALWAYS AS IDENTITY, value mood);"
        "SELECT create_distributed_table('things', 'id')",
        user=APPLICATION,
    )
    assert empty_cluster.value("INSERT INTO things (value) VALUES ('ok') RETURNING id", user=DATA_LOGIN) == 1
