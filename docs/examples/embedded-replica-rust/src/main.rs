use std::{env, error::Error};

use hyper::client::HttpConnector;
use libsql::{Builder, Connection, Result};

/// Reads the local file.
async fn report(db: &Connection, when: &str) -> Result<()> {
    let mut rows = db.query("SELECT count(*) FROM notes", ()).await?;
    while let Some(row) = rows.next().await? {
        println!("{} {when}", row.get::<i64>(0)?);
    }
    Ok(())
}

#[tokio::main]
async fn main() -> std::result::Result<(), Box<dyn Error>> {
    let (url, token) = (env::var("DATABASE_URL")?, env::var("DATABASE_TOKEN")?);

    // Another client of the same database, without a local file.
    let builder = Builder::new_remote(url.clone(), token.clone());
    let other = builder.connector(HttpConnector::new()).build().await?.connect()?;
    other.execute("CREATE TABLE IF NOT EXISTS notes (id INTEGER PRIMARY KEY, text TEXT)", ()).await?;
    other.execute("INSERT INTO notes (text) VALUES ('earlier')", ()).await?;

    let builder = Builder::new_remote_replica("notes.db", url, token);
    let replica = builder.connector(HttpConnector::new()).build().await?;
    replica.sync().await?;
    let db = replica.connect()?;
    report(&db, "at the start").await?;

    db.execute("INSERT INTO notes (text) VALUES ('mine')", ()).await?;
    report(&db, "after my write").await?;

    other.execute("INSERT INTO notes (text) VALUES ('theirs')", ()).await?;
    report(&db, "after their write").await?;
    replica.sync().await?;
    report(&db, "after a sync").await?;
    Ok(())
}
