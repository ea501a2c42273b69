package main

import (
	"database/sql"
	"fmt"
	"log"
	"os"

	"github.com/tursodatabase/libsql-client-go/libsql"
)

var migrations = []string{
	`CREATE TABLE customers (id INTEGER PRIMARY KEY, name TEXT);
	CREATE TABLE accounts (
		customer INTEGER PRIMARY KEY REFERENCES customers (id) ON DELETE CASCADE,
		balance INTEGER NOT NULL
	);
	INSERT INTO customers VALUES (1, 'Ann'), (2, 'Bob');
	INSERT INTO accounts VALUES (1, 100), (2, 100);`,

	// SQLite adds NOT NULL to a column by rebuilding its table.
	`CREATE TABLE new_customers (id INTEGER PRIMARY KEY, name TEXT NOT NULL, since TEXT DEFAULT CURRENT_TIMESTAMP);
	INSERT INTO new_customers (id, name) SELECT id, name FROM customers;
	DROP TABLE customers;
	ALTER TABLE new_customers RENAME TO customers;`,
}

func migrate(db *sql.DB) error {
	var version int
	if err := db.QueryRow("PRAGMA user_version").Scan(&version); err != nil {
		return err
	}
	for ; version < len(migrations); version++ {
		// One text, so that all of it runs on one connection of the pool.
		script := "PRAGMA foreign_keys = OFF; BEGIN; %s PRAGMA user_version = %d; COMMIT; PRAGMA foreign_keys = ON;"
		if _, err := db.Exec(fmt.Sprintf(script, migrations[version], version+1)); err != nil {
			return err
		}
		fmt.Println("migrated to version", version+1)
	}
	return nil
}

// transfer changes both accounts or neither.
func transfer(db *sql.DB, payer, payee, amount int) error {
	tx, err := db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	const add = "UPDATE accounts SET balance = balance + ? WHERE customer = ? RETURNING balance"
	var balance int
	if err := tx.QueryRow(add, amount, payee).Scan(&balance); err != nil {
		return err
	}
	if err := tx.QueryRow(add, -amount, payer).Scan(&balance); err != nil {
		return err
	}
	if balance < 0 {
		fmt.Println(amount, "is too much")
		return nil
	}
	return tx.Commit()
}

func printBalances(db *sql.DB) error {
	rows, err := db.Query("SELECT name, balance FROM customers JOIN accounts ON customer = id ORDER BY id")
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		var name string
		var balance int
		if err := rows.Scan(&name, &balance); err != nil {
			return err
		}
		fmt.Println(name, "has", balance)
	}
	return rows.Err()
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	connector, err := libsql.NewConnector(os.Getenv("DATABASE_URL"), libsql.WithAuthToken(os.Getenv("DATABASE_TOKEN")))
	must(err)
	db := sql.OpenDB(connector)
	defer db.Close()
	must(migrate(db))
	must(transfer(db, 1, 2, 30))
	must(transfer(db, 1, 2, 500))
	must(printBalances(db))
}
