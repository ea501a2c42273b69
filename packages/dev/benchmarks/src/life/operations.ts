import { type Samples, timed } from '../samples.js'
import type { Network } from './network.js'
import type { RowName } from './options.js'

const TEMPLATE = 'template'
const TABLE = 'CREATE TABLE users (id INTEGER PRIMARY KEY, name TEXT NOT NULL)'
const INSERT = "INSERT INTO users (name) VALUES ('somebody')"

/** Operations without a process are repeated this much more. Otherwise the idle work and the compiler would be most of their cost. */
export const CHEAP_FACTOR = 20

/** Something that happens to one database. */
export interface Operation {
  /** Multiplies the databases of a turn. @default 1 */
  readonly factor?: number
  /** The name of a database of a turn. Turn 0 warms the nodes up. */
  nameOf(turn: number, index: number): string
  /** Creates the databases that it needs. @param names those of turn 0 */
  prepare?(network: Network, names: readonly string[]): Promise<void>
  run(network: Network, database: string, answers: Samples): Promise<unknown>
  /** The rows of each database after a turn. */
  rowsAfter(turn: number): number
}

/** Creates sleeping databases with one row each. */
export const createSleepers = async (network: Network, names: readonly string[]): Promise<void> => {
  for (const database of names) {
    for (const sql of [TABLE, INSERT]) await network.post('exec', { database, sql })
  }
  await network.asleep()
}

/** Creates sleeping databases with one row each. Few of them were written to, and the others are copies of the first. */
export const createCustomers = async (network: Network, names: readonly string[]): Promise<void> => {
  const written = Math.ceil(names.length / CHEAP_FACTOR)
  await createSleepers(network, names.slice(0, written))
  for (const database of names.slice(written)) await network.post('create', { database, from: names[0], wake: false })
}

/** Reads sleeping databases. @throws Error unless each has so many rows */
export const checkRows = async (network: Network, names: readonly string[], expected: number): Promise<void> => {
  for (const database of names) {
    const { rows } = (await network.post('query', { database, sql: 'SELECT id FROM users' })) as { rows: unknown[] }
    if (rows.length !== expected) throw new Error(`${database} has ${rows.length} rows, and not ${expected}`)
  }
}

const write =
  (sql: string): Operation['run'] =>
  (network, database, answers) =>
    timed(answers, () => network.post('exec', { database, sql }))

/** The operations that a client requests. */
export const OPERATIONS: Readonly<Record<Exclude<RowName, 'repair'>, Operation>> = {
  signup: {
    factor: CHEAP_FACTOR,
    nameOf: (turn, index) => `customer-${turn}-${index}`,
    prepare: (network) => createSleepers(network, [TEMPLATE]),
    run: (network, database, answers) =>
      timed(answers, () => network.post('create', { database, from: TEMPLATE, wake: false })),
    rowsAfter: () => 1,
  },
  first: { nameOf: (turn, index) => `new-${turn}-${index}`, run: write(TABLE), rowsAfter: () => 0 },
  wake: {
    nameOf: (_turn, index) => `sleeper-${index}`,
    prepare: createSleepers,
    run: write(INSERT),
    rowsAfter: (turn) => turn + 2,
  },
}
