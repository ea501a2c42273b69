import os

import libsql

MIGRATIONS = [
    """
    CREATE TABLE customers (id INTEGER PRIMARY KEY, name TEXT);
    CREATE TABLE accounts (
      customer INTEGER PRIMARY KEY REFERENCES customers (id) ON DELETE CASCADE,
      balance INTEGER NOT NULL CHECK (balance >= 0)
    );
    INSERT INTO customers VALUES (1, 'Ann'), (2, 'Bob');
    INSERT INTO accounts VALUES (1, 100), (2, 100);
    """,
    # SQLite adds NOT NULL to a column by rebuilding its table.
    """
    CREATE TABLE new_customers (id INTEGER PRIMARY KEY, name TEXT NOT NULL, since TEXT DEFAULT CURRENT_TIMESTAMP);
    INSERT INTO new_customers (id, name) SELECT id, name FROM customers;
    DROP TABLE customers;
    ALTER TABLE new_customers RENAME TO customers;
    """,
]


def migrate(db):
    (version,) = db.execute("PRAGMA user_version").fetchone()
    for number, script in enumerate(MIGRATIONS[version:], start=version + 1):
        # One script, because this client forgets a PRAGMA between two calls.
        db.cursor().executescript(
            f"PRAGMA foreign_keys = OFF; BEGIN; {script} PRAGMA user_version = {number}; COMMIT;"
        )
        print(f"migrated to version {number}")


def transfer(db, payer, payee, amount):
    """Changes both accounts or neither. The first UPDATE begins the transaction."""
    try:
        db.execute("UPDATE accounts SET balance = balance + ? WHERE customer = ?", (amount, payee))
        db.execute("UPDATE accounts SET balance = balance - ? WHERE customer = ?", (amount, payer))
        db.commit()
    except ValueError as error:
        db.rollback()
        if "CHECK constraint failed" not in str(error):
            raise
        print(f"{amount} is too much")


db = libsql.connect(os.environ["DATABASE_URL"], auth_token=os.environ["DATABASE_TOKEN"])
migrate(db)
transfer(db, 1, 2, 30)
transfer(db, 1, 2, 500)
for name, balance in db.execute("SELECT name, balance FROM customers JOIN accounts ON customer = id ORDER BY id").fetchall():
    print(f"{name} has {balance}")
db.close()
