import { createClient } from '@libsql/client'

const db = createClient({ url: process.env.DATABASE_URL, authToken: process.env.DATABASE_TOKEN })

/** How sweet, sour and spicy each dish is. An application would get longer vectors from an embedding model. */
const DISHES = {
  'apple pie': [0.9, 0.2, 0],
  'lemon tart': [0.6, 0.8, 0],
  kimchi: [0.1, 0.7, 0.8],
  'chili con carne': [0.1, 0.1, 0.9],
}

await db.batch(
  [
    'CREATE TABLE IF NOT EXISTS dishes (id INTEGER PRIMARY KEY, name TEXT UNIQUE, taste F32_BLOB(3))',
    'CREATE INDEX IF NOT EXISTS by_taste ON dishes (libsql_vector_idx(taste))',
    ...Object.entries(DISHES).map(([name, taste]) => ({
      sql: 'INSERT OR IGNORE INTO dishes (name, taste) VALUES (?, vector32(?))',
      args: [name, JSON.stringify(taste)],
    })),
  ],
  'write',
)

const { rows } = await db.execute({
  sql: `SELECT name, vector_distance_cos(taste, vector32(:wish)) AS distance
    FROM vector_top_k('by_taste', vector32(:wish), 2) AS nearest JOIN dishes ON dishes.id = nearest.id
    ORDER BY distance`,
  args: { wish: JSON.stringify([0, 0.5, 1]) },
})
for (const { name, distance } of rows) console.log(`${name} at ${distance.toFixed(2)}`)
db.close()
