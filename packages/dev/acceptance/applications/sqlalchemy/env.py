"""Alembic's environment. It rebuilds parent tables in the way that docs/libsql.md gives."""

from alembic import context

given = context.config.attributes

with given["engine"].connect() as connection, connection.begin():
    if given["without_foreign_keys"]:
        connection.connection.executescript("PRAGMA foreign_keys=OFF; BEGIN IMMEDIATE")
    context.configure(connection=connection, target_metadata=given["metadata"], render_as_batch=True)
    context.run_migrations()
