"""Alembic writes and applies migrations, and SQLAlchemy reflects and uses their tables."""

import os
import shutil
from datetime import date, datetime
from pathlib import Path

import alembic
import sqlalchemy as sa
from alembic import command
from alembic.config import Config
from sqlalchemy.dialects.sqlite import insert
from sqlalchemy.ext.automap import automap_base
from sqlalchemy.orm import Session

url = sa.make_url(os.environ["DATABASE_URL"]).set(drivername="sqlite+libsql")
engine = sa.create_engine(url, connect_args={"auth_token": os.environ["DATABASE_TOKEN"]})


def schema(version):
    """Version 2 changes the parent table in ways that need a rebuild."""
    metadata = sa.MetaData(naming_convention={kind: f"{kind}_%(column_0_label)s" for kind in ("ix", "uq", "fk")})
    authors = sa.Table(
        "authors",
        metadata,
        sa.Column("id", sa.Integer, primary_key=True),
        sa.Column("name", sa.String(40 * version), nullable=version == 1),
        sa.Column("since", sa.DateTime, server_default=sa.func.now()),
    )
    if version == 2:
        authors.append_column(sa.Column("email", sa.Text, unique=True))
    sa.Table(
        "books",
        metadata,
        sa.Column("id", sa.Integer, primary_key=True),
        sa.Column("author_id", sa.ForeignKey("authors.id", ondelete="CASCADE"), nullable=False, index=True),
        sa.Column("title", sa.Text, unique=True),
        sa.Column("published", sa.Date),
        sa.Column("price", sa.Float),
        sa.Column("details", sa.JSON),
        sa.CheckConstraint("price >= 0", name="ck_price"),
    )
    return metadata


def config(version, without_foreign_keys=True):
    attributes = {"engine": engine, "metadata": schema(version), "without_foreign_keys": without_foreign_keys}
    made = Config(attributes=attributes)
    made.set_main_option("script_location", ".")
    return made


def rows(statement):
    with engine.connect() as connection:
        return [tuple(row) for row in connection.execute(statement)]


def check(what, got, expected):
    assert got == expected, f"{what}: {got!r}, expected {expected!r}"
    print("ok:", what)


def error_of(action):
    try:
        action()
    except Exception as error:
        return str(error)
    return ""


Path("versions").mkdir()
shutil.copy(Path(alembic.__file__).parent / "templates/generic/script.py.mako", ".")
command.revision(config(1), autogenerate=True, rev_id="1")
command.upgrade(config(1), "head")
command.check(config(1))

authors, books = schema(1).tables.values()
with engine.begin() as connection:
    connection.execute(authors.insert(), [{"name": "Ann"}, {"name": "Bob"}])
    book = {"published": date(2024, 2, 29), "price": 9.5, "details": {"pages": 120}}
    connection.execute(books.insert(), [{"author_id": at, "title": f"Book {at}", **book} for at in (1, 2)])
count = sa.select(sa.func.count()).select_from(books)

command.revision(config(2), autogenerate=True, rev_id="2")
refusal = error_of(lambda: command.upgrade(config(2, without_foreign_keys=False), "head"))
check("with foreign keys, the rebuild is refused with a hint", "PRAGMA foreign_keys=OFF" in refusal, True)
with engine.begin() as connection:
    connection.exec_driver_sql("DROP TABLE _alembic_tmp_authors")

for step, revision in [(command.upgrade, "2"), (command.downgrade, "1"), (command.upgrade, "2")]:
    step(config(2), revision)
    check(f"{step.__name__} to {revision} keeps the children", rows(count), [(2,)])
command.check(config(2))

inspector = sa.inspect(engine)
check("schemas", inspector.get_schema_names(), ["main"])
check("tables", inspector.get_table_names(), ["alembic_version", "authors", "books"])
check("temporary tables", inspector.get_temp_table_names(), [])
check("a missing table", inspector.has_table("missing"), False)
columns = {column["name"]: column for column in inspector.get_columns("authors")}
check("an altered column", (str(columns["name"]["type"]), columns["name"]["nullable"]), ("VARCHAR(80)", False))
check("a default", columns["since"]["default"], "CURRENT_TIMESTAMP")
check("foreign keys", [key["options"] for key in inspector.get_foreign_keys("books")], [{"ondelete": "CASCADE"}])
check("indexes", [index["name"] for index in inspector.get_indexes("books")], ["ix_books_author_id"])
check("unique constraints", [one["name"] for one in inspector.get_unique_constraints("authors")], ["uq_authors_email"])
check("checks", [one["sqltext"] for one in inspector.get_check_constraints("books")], ["price >= 0"])

Base = automap_base()
Base.prepare(autoload_with=engine)
Author, Book = Base.classes.authors, Base.classes.books
with Session(engine) as session, session.begin():
    cy = Author(name="Cy", books_collection=[Book(title="Third")])
    session.add(cy)
    session.flush()
    check("a new row has its id and default", (cy.id, type(cy.since)), (3, datetime))
    with session.begin_nested() as savepoint:
        session.add(Author(name="Dee"))
        session.flush()
        savepoint.rollback()
check("a savepoint", rows(sa.select(Author.name).order_by(Author.id)), [("Ann",), ("Bob",), ("Cy",)])

values = sa.select(books.c.published, books.c.price, books.c.details["pages"].as_integer())
check("values", rows(values.where(sa.extract("month", books.c.published) == 2).limit(1)), [(date(2024, 2, 29), 9.5, 120)])
with engine.begin() as connection:
    upsert = insert(books).values(author_id=1, title="Third").on_conflict_do_update(["title"], set_={"price": 3})
    check("an upsert", connection.scalars(upsert.returning(books.c.price)).all(), [3.0])
    connection.execute(authors.delete().where(authors.c.id == 3))
check("foreign keys are on again", rows(count), [(2,)])
binary = error_of(lambda: rows(sa.select(sa.literal(b"a", sa.LargeBinary))))
check("the driver cannot bind LargeBinary", "no attribute 'Binary'" in binary, True)
check("regexp_match", rows(sa.select(authors.c.name).where(authors.c.name.regexp_match(r"^A\w+$"))), [("Ann",)])
