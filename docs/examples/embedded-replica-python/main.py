import os

import libsql

url, token = os.environ["DATABASE_URL"], os.environ["DATABASE_TOKEN"]


def add(db, text):
    db.execute("INSERT INTO notes (text) VALUES (?)", (text,))
    db.commit()


def report(db, when):
    """Reads the local file."""
    [(count,)] = db.execute("SELECT count(*) FROM notes").fetchall()
    print(count, when)


# Another client of the same database, without a local file.
other = libsql.connect(url, auth_token=token)
other.execute("CREATE TABLE IF NOT EXISTS notes (id INTEGER PRIMARY KEY, text TEXT)")
add(other, "earlier")

db = libsql.connect("notes.db", sync_url=url, auth_token=token)
db.sync()
report(db, "at the start")

add(db, "mine")
report(db, "after my write")

add(other, "theirs")
report(db, "after their write")
db.sync()
report(db, "after a sync")

db.close()
other.close()
