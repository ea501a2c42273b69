import { createClient } from '@libsql/client'

const db = createClient({ url: process.env.DATABASE_URL, authToken: process.env.DATABASE_TOKEN })

await db.batch(
  [
    'CREATE TABLE IF NOT EXISTS seats (number INTEGER PRIMARY KEY, passenger TEXT)',
    'INSERT OR IGNORE INTO seats (number) VALUES (1), (2), (3)',
  ],
  'write',
)

/** Nobody else can take the seat between the two statements. */
const book = async (passenger) => {
  const transaction = await db.transaction('write')
  try {
    const { rows } = await transaction.execute(
      'SELECT number FROM seats WHERE passenger IS NULL ORDER BY number LIMIT 1',
    )
    if (rows.length === 0) return undefined
    const [{ number }] = rows
    await transaction.execute({ sql: 'UPDATE seats SET passenger = ? WHERE number = ?', args: [passenger, number] })
    await transaction.commit()
    return number
  } finally {
    transaction.close()
  }
}

/** A transaction fails with SQLITE_BUSY if it has waited 5 s for other writers. It has then changed nothing. */
const bookPatiently = async (passenger) => {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await book(passenger)
    } catch (error) {
      if (error.code !== 'SQLITE_BUSY' || attempt === 5) throw error
    }
  }
}

await Promise.all(['Ann', 'Bob', 'Eve', 'Zoe'].map(bookPatiently))
const { rows } = await db.execute('SELECT count(DISTINCT passenger) AS passengers FROM seats')
console.log(`${rows[0].passengers} passengers have a seat`)
db.close()
