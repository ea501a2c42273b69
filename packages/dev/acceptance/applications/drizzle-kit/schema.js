import { sql } from 'drizzle-orm'
import { index, integer, sqliteTable, text } from 'drizzle-orm/sqlite-core'

/** Each version changes one more thing. */
const from = (version) => Number(process.env.VERSION) >= version

export const users = sqliteTable(
  'users',
  {
    id: integer().primaryKey({ autoIncrement: true }),
    email: from(2) ? text().unique() : text().notNull().unique(),
    age: from(3) ? integer() : text(),
    role: from(4) ? text().notNull().default('member') : text(),
    seen: from(5) ? text().default(sql`(CURRENT_TIMESTAMP)`) : text().default('never'),
  },
  (table) => [index('by_age').on(table.age)],
)

export const posts = sqliteTable('posts', {
  id: integer().primaryKey(),
  author: integer().references(() => users.id, { onDelete: 'cascade' }),
})

export const notes = sqliteTable('notes', {
  id: integer().primaryKey(),
  reader: from(6) ? integer().references(() => users.id, { onDelete: 'set null' }) : integer(),
})
