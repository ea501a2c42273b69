import { type Client, type Database, prepareMigrations, type StatementInput } from '@dbcluster/client'

/** One database for each, as an application with a database per customer has them. The first ones are the largest and busiest. */
// biome-ignore format: a list of words
export const DEMO_NAMES: readonly string[] = [
  'lisbon', 'oslo', 'kyoto', 'nairobi', 'lima', 'austin', 'porto', 'seoul', 'quito', 'ghent', 'perth', 'accra',
  'turin', 'hanoi', 'leeds', 'cusco', 'malmo', 'dakar', 'graz', 'osaka', 'tunis', 'boise', 'split', 'pune',
  'riga', 'cork', 'lyon', 'basel', 'izmir', 'davao',
].map((city) => `shop-${city}`)

const PRODUCTS = `["Espresso beans","Green tea","Oat biscuits","Olive oil","Sea salt","Dark chocolate","Wild honey","Rye bread","Chili sauce","Almond butter","Basmati rice","Dried mango"]`

/** Each shop begins as a copy of this database. */
const DEMO_TEMPLATE = 'template'

const FIRST_FILES = {
  '0001_shop.sql': `
CREATE TABLE products (id INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE, price REAL NOT NULL, in_stock INTEGER NOT NULL);
CREATE TABLE customers (id INTEGER PRIMARY KEY, email TEXT NOT NULL UNIQUE, newsletter INTEGER NOT NULL DEFAULT 0, note TEXT);
CREATE TABLE orders (
  id INTEGER PRIMARY KEY,
  customer_id INTEGER NOT NULL REFERENCES customers (id),
  product_id INTEGER NOT NULL REFERENCES products (id),
  quantity INTEGER NOT NULL CHECK (quantity > 0),
  status TEXT NOT NULL DEFAULT 'new',
  placed_at TEXT NOT NULL
);
CREATE INDEX orders_by_customer ON orders (customer_id);
CREATE VIEW revenue AS
  SELECT name AS product, sum(quantity) AS sold, round(sum(quantity * price), 2) AS revenue
  FROM orders JOIN products ON products.id = product_id GROUP BY name;`,
}
const SECOND_FILES = { ...FIRST_FILES, '0002_gift_notes.sql': 'ALTER TABLE orders ADD COLUMN gift_note TEXT;' }
const THIRD_FILES = {
  ...SECOND_FILES,
  '0003_reviews.sql':
    'CREATE TABLE reviews (id INTEGER PRIMARY KEY, product_id INTEGER NOT NULL REFERENCES products (id), stars INTEGER NOT NULL);',
}

/**
 * The migrations that the template gets just before the shop of that rank signs up. No shop is migrated, so the oldest ones are behind.
 * The dashboard's page Migrations thus has two groups to show, and the start needs no further write to a shop.
 */
const RELEASES: ReadonlyMap<number, Readonly<Record<string, string>>> = new Map([
  [0, FIRST_FILES],
  [2, SECOND_FILES],
  [6, THIRD_FILES],
])

const CUSTOMERS = 200

const numbers = (count: number): string => JSON.stringify(Array.from({ length: count }, (_, at) => at + 1))

/** Makes a shop from the template, unless an earlier run has. Call it in the order of {@link DEMO_NAMES}. @param rank the shop's position there */
export const openShop = async (client: Client, name: string, rank: number): Promise<Database> => {
  const files = RELEASES.get(rank)
  if (files) await (await prepareMigrations(files)).apply(await client.database(DEMO_TEMPLATE, { open: false }))
  // A sign-up would fail for a shop that the user has made or replaced.
  if (!(await client.databases.list()).includes(name)) await client.databases.create(name, { from: DEMO_TEMPLATE })
  const shop = await client.database(name, { open: false })
  await fillShop(shop, rank)
  return shop
}

const fillShop = async (shop: Database, rank: number): Promise<void> => {
  if ((await shop.query('SELECT 1 FROM products LIMIT 1')).rows.length > 0) return
  const rows: readonly StatementInput[] = [
    {
      sql: 'INSERT INTO products (name, price, in_stock) SELECT value, 2.5 + key * 7 % 11, 40 + key * 37 % 160 FROM json_each(?)',
      args: [PRODUCTS],
    },
    {
      sql: "INSERT INTO customers (email, newsletter) SELECT 'customer' || value || '@example.com', value % 3 = 0 FROM json_each(?)",
      args: [numbers(CUSTOMERS)],
    },
    {
      sql: `INSERT INTO orders (customer_id, product_id, quantity, status, placed_at)
        SELECT 1 + value * 31 % ${CUSTOMERS}, 1 + value * value % 97 % 12, 1 + value % 4, iif(value % 9, 'shipped', 'returned'), datetime(? - value * 540, 'unixepoch')
        FROM json_each(?) ORDER BY value DESC`,
      args: [Math.floor(Date.now() / 1_000), numbers(Math.round(6_000 / (rank + 1)))],
    },
  ]
  await shop.transaction(rows)
}

const upTo = (count: number): number => 1 + Math.floor(Math.random() * count)

/** One customer looks around. That wakes no shop. */
export const browseShop = async (shop: Database): Promise<void> => {
  await shop.query('SELECT name, price FROM products WHERE id = ?', [upTo(12)])
  await shop.query('SELECT * FROM orders WHERE customer_id = ? ORDER BY id DESC LIMIT 10', [upTo(CUSTOMERS)])
}

/** One customer orders, which wakes a shop. The oldest order goes, so that a demo can run for days. */
export const orderFromShop = async (shop: Database): Promise<void> => {
  await shop.transaction([
    {
      sql: "INSERT INTO orders (customer_id, product_id, quantity, placed_at) VALUES (?, ?, ?, datetime('now'))",
      args: [upTo(CUSTOMERS), upTo(12), upTo(3)],
    },
    'DELETE FROM orders WHERE id = (SELECT min(id) FROM orders)',
  ])
  // It has no index, so the top queries have a full scan to show.
  await shop.query('SELECT count(*) FROM orders WHERE status = ?', ['new'])
}
