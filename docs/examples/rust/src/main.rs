use std::{env, error::Error};

use hyper::client::HttpConnector;
use libsql::{Builder, Connection, Result, TransactionBehavior};

const MIGRATIONS: [&str; 2] = [
    "CREATE TABLE customers (id INTEGER PRIMARY KEY, name TEXT);
     CREATE TABLE accounts (
       customer INTEGER PRIMARY KEY REFERENCES customers (id) ON DELETE CASCADE,
       balance INTEGER NOT NULL
     );
     INSERT INTO customers VALUES (1, 'Ann'), (2, 'Bob');
     INSERT INTO accounts VALUES (1, 100), (2, 100);",
    // SQLite adds NOT NULL to a column by rebuilding its table.
    "CREATE TABLE new_customers (id INTEGER PRIMARY KEY, name TEXT NOT NULL, since TEXT DEFAULT CURRENT_TIMESTAMP);
     INSERT INTO new_customers (id, name) SELECT id, name FROM customers;
     DROP TABLE customers;
     ALTER TABLE new_customers RENAME TO customers;",
];

/// The first value of the first row.
async fn number(db: &Connection, sql: &str, params: Vec<i64>) -> Result<i64> {
    let row = db.query(sql, params).await?.next().await?;
    row.ok_or(libsql::Error::QueryReturnedNoRows)?.get(0)
}

async fn migrate(db: &Connection) -> Result<()> {
    let version = number(db, "PRAGMA user_version", vec![]).await?;
    for (next, script) in (1..).zip(MIGRATIONS).skip(version as usize) {
        // One batch, because this client forgets a PRAGMA between two calls.
        let batch = format!("PRAGMA foreign_keys = OFF; BEGIN; {script} PRAGMA user_version = {next}; COMMIT;");
        db.execute_batch(&batch).await?;
        println!("migrated to version {next}");
    }
    Ok(())
}

/// Changes both accounts or neither.
async fn transfer(db: &Connection, payer: i64, payee: i64, amount: i64) -> Result<()> {
    let tx = db.transaction_with_behavior(TransactionBehavior::Immediate).await?;
    let add = "UPDATE accounts SET balance = balance + ? WHERE customer = ?";
    tx.execute(add, [amount, payee]).await?;
    tx.execute(add, [-amount, payer]).await?;
    if number(&tx, "SELECT balance FROM accounts WHERE customer = ?", vec![payer]).await? < 0 {
        println!("{amount} is too much");
        return tx.rollback().await;
    }
    tx.commit().await
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> std::result::Result<(), Box<dyn Error>> {
    let builder = Builder::new_remote(env::var("DATABASE_URL")?, env::var("DATABASE_TOKEN")?);
    let db = builder.connector(HttpConnector::new()).build().await?.connect()?;
    migrate(&db).await?;
    transfer(&db, 1, 2, 30).await?;
    transfer(&db, 1, 2, 500).await?;
    let balances = "SELECT name, balance FROM customers JOIN accounts ON customer = id ORDER BY id";
    let mut rows = db.query(balances, ()).await?;
    while let Some(row) = rows.next().await? {
        println!("{} has {}", row.get::<String>(0)?, row.get::<i64>(1)?);
    }
    Ok(())
}
