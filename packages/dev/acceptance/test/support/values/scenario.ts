import type { SqlValue } from '@dbcluster/protocol'
import { type Chance, pick } from '../chance.js'
import { brokenText, edgeText, edgeValue } from './edge-values.js'

/** Each column with its declared type. One name begins with a byte order mark. */
const TYPES = {
  any: '',
  t: 'TEXT',
  c: 'VARCHAR(9)',
  i: 'INTEGER',
  r: 'REAL',
  n: 'NUMERIC',
  b: 'BLOB',
  flag: 'BOOLEAN',
  day: 'DATE',
  at: 'DATETIME',
  stamp: 'TIMESTAMP',
  '"\ufeffkey"': 'JSON',
}
const COLUMNS = Object.keys(TYPES)
const holdsText = (column: string): boolean => column === 't' || column === 'c'
const DEFINITIONS = `id INTEGER PRIMARY KEY, seed INTEGER, ${Object.entries(TYPES).map((column) => column.join(' '))}`

/** A node rewrites inserts into the last two tables, because their defaults differ from call to call. */
const EXTRA_COLUMNS = { plain: '', timed: ', made DEFAULT CURRENT_TIMESTAMP', keyed: ', tag DEFAULT (randomblob(4))' }

/** The tables of all seeds. Each seed has rows of its own in them. */
export const TABLES: readonly string[] = Object.keys(EXTRA_COLUMNS)
/** Makes {@link TABLES}. */
export const SCHEMA: readonly string[] = Object.entries(EXTRA_COLUMNS).map(
  ([table, extra]) => `CREATE TABLE ${table} (${DEFINITIONS}${extra})`,
)

/** One statement of a seed. */
export interface Step {
  readonly sql: string
  readonly args?: readonly SqlValue[] | Readonly<Record<string, SqlValue>>
  readonly kind: 'read' | 'write' | 'returning' | 'refused'
}

/** What a seed is generated from. */
interface Seed {
  readonly chance: Chance
  readonly seed: number
  readonly table: string
}

/** Seeds run in ascending order, and each takes fewer ids than this. */
const IDS_OF_SEED = 100
const ROWS = 3

/** The statements of one seed. The last one reads all that the seed has stored. */
export const scenarioOf = (chance: Chance, seed: number): readonly Step[] => {
  const of = { chance, seed, table: pick(chance, TABLES) }
  const inserts = Array.from({ length: ROWS }, (_, row) => insert(of, row))
  const reads = [byKey, echo, compound, compound, search, page].map((read) => read(of))
  return [...inserts, ...reads, refused(of), copy(of), change(of), readAll(of)]
}

const step = (kind: Step['kind'], sql: string, args: Step['args'] = []): Step => ({ kind, sql, args })

const valueFor = (chance: Chance, column: string): SqlValue => edgeValue(chance, !holdsText(column))

/** RETURNING has no parameters here: with them, values come as rqlite converts them. */
const write = ({ chance, table }: Seed, sql: string, args: Step['args'] = []): Step => {
  if (chance.happens(0.5)) return step('write', sql, args)
  return step('returning', `${sql} RETURNING ${table === 'plain' && chance.happens(0.5) ? '*' : COLUMNS}`, args)
}

const insert = (of: Seed, row: number): Step => {
  const { chance, seed, table } = of
  const values = COLUMNS.map((column) => valueFor(chance, column))
  const head = `INSERT INTO ${table} (id, seed, ${COLUMNS}) VALUES (${seed * IDS_OF_SEED + row}, ${seed}`
  if (chance.happens(0.7)) return write(of, `${head}, ${values.map(() => '?')})`, values)
  const names = values.map((_, at) => `${pick(chance, ['v', '\ufeff', 'é'])}${at}`)
  const args = Object.fromEntries(names.map((name, at) => [name, values[at] ?? null]))
  return write(of, `${head}, ${names.map((name) => `:${name}`)})`, args)
}

const byKey = ({ seed, table }: Seed): Step =>
  step('read', `SELECT ${COLUMNS} FROM ${table} WHERE id = ?`, [seed * IDS_OF_SEED])

const echo = ({ chance }: Seed): Step => {
  const literal = `'${edgeText(chance).replaceAll('\0', '').replaceAll("'", "''")}'`
  return step('read', `SELECT ?1, typeof(?1), ?2, typeof(?2), ${literal}`, [edgeValue(chance), edgeValue(chance)])
}

/** The first column of a compound is often REAL, which is the affinity that changes integers. */
const firstColumn = (chance: Chance): string => (chance.happens(0.5) ? 'r' : pick(chance, COLUMNS))

const compound = ({ chance, seed, table }: Seed): Step => {
  const arm = (column: string): string => `SELECT ${column} FROM ${table} WHERE seed = ${seed}`
  const first = arm(firstColumn(chance))
  const sql = pick(chance, [
    `${first} UNION ALL ${arm(pick(chance, COLUMNS))} UNION ALL SELECT ?`,
    `WITH w AS (${arm(pick(chance, COLUMNS))}) ${first} UNION ALL SELECT * FROM w UNION ALL SELECT ? LIMIT 6 OFFSET 1`,
    `${first} AND 0 UNION SELECT ? ORDER BY 1`,
    `VALUES ((${first} ORDER BY id)), (?)`,
  ])
  return step('read', sql, [edgeValue(chance)])
}

const search = ({ chance, seed, table }: Seed): Step => {
  const column = pick(chance, COLUMNS)
  const sql = `SELECT id, ${column} FROM ${table} WHERE seed = ${seed} AND ${column} >= ? ORDER BY ${column}, id`
  return step('read', sql, [valueFor(chance, column)])
}

/** What an ORM writes for one page of a filter on a relation. */
const page = ({ chance, seed, table }: Seed): Step => {
  const exists = (name: string, condition: string): string =>
    `EXISTS (SELECT 1 FROM ${table} ${name} WHERE ${name}.seed = o.seed AND ${condition})`
  const filter = pick(chance, [exists('p', 'p.id >= o.id'), exists('p', exists('q', 'q.id < p.id AND q.id >= o.id'))])
  const sql = `SELECT id, any FROM ${table} o WHERE seed = ${seed} AND ${filter} ORDER BY id LIMIT 2`
  return step('read', `${sql}${pick(chance, ['', ' OFFSET 1', ' OFFSET 2'])}`)
}

const refused = ({ chance, seed, table }: Seed): Step => {
  const head = `INSERT INTO ${table} (seed, t) VALUES (${seed}`
  const text = brokenText(chance)
  return chance.happens(0.5) ? step('refused', `${head}, ?)`, [text]) : step('refused', `${head}, '${text}')`)
}

const copy = (of: Seed): Step => {
  const { chance, seed, table } = of
  const target = pick(chance, ['any', 't', pick(chance, COLUMNS)])
  const [names, id] = chance.happens(0.5) ? ['id, seed', 'NULL, '] : ['seed', '']
  const arm = (column: string): string =>
    `SELECT ${id}seed, ${column} FROM ${table} WHERE seed = ${seed}${holdsText(target) ? ` AND typeof(${column}) <> 'real'` : ''}`
  const select = `${arm(firstColumn(chance))} UNION ALL ${arm(pick(chance, COLUMNS))} UNION ALL SELECT ${id}${seed}, ?`
  return write(of, `INSERT INTO ${table} (${names}, ${target}) ${select}`, [valueFor(chance, target)])
}

const change = (of: Seed): Step => {
  const { chance, seed, table } = of
  const column = pick(chance, COLUMNS)
  const action = chance.happens(0.7) ? `UPDATE ${table} SET ${column} = ?1` : `DELETE FROM ${table}`
  const sql = `${action} WHERE id = ${seed * IDS_OF_SEED + 1} AND ${column} IS NOT ?1`
  return write(of, sql, [valueFor(chance, column)])
}

/** A whole real and an integer are the same number in an answer, so the storage classes are read too. */
const readAll = ({ seed, table }: Seed): Step => {
  const columns = COLUMNS.map((column) => `${column}, typeof(${column})`)
  return step('read', `SELECT ${columns} FROM ${table} WHERE seed = ${seed} ORDER BY id`)
}
