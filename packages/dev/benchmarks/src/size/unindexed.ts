import { setTimeout as pause } from 'node:timers/promises'
import { isDbClusterError } from '@dbcluster/protocol'
import { format, oneLine } from '../many/many-report.js'
import { progress } from '../many/progress.js'
import { STALL_MS } from '../many/within.js'
import { reasonOf } from '../reason.js'
import { markdownTable } from '../report.js'
import { expectValue, startHost, withIds } from './subject.js'

const ORDERS = 100_000
const SCRIPT = `CREATE TABLE orders (id INTEGER PRIMARY KEY);
CREATE TABLE items (id INTEGER PRIMARY KEY, order_id INTEGER REFERENCES orders ON DELETE CASCADE);
CREATE TABLE events (id INTEGER PRIMARY KEY);
${withIds(ORDERS)} INSERT INTO orders SELECT id FROM ids;
${withIds(5 * ORDERS)} INSERT INTO items SELECT id, 1 + id % ${ORDERS} FROM ids;`
const DELETE = `DELETE FROM orders WHERE id <= ${ORDERS / 2}`
const BESIDE_AFTER_MS = 1_000
const AFTERWARDS = { timeoutMs: 5_000 }
const SUCCEEDED = 'succeeded'

/** A DELETE that would run for half an hour, and other requests meanwhile. It has its own node, which it may block. */
export const unindexedReport = async (): Promise<string> => {
  progress('a cascade without an index')
  await using host = await startHost()
  await host.client.databases.import('shop', Buffer.from(SCRIPT))
  const db = await host.client.database('shop')
  const write = (options = {}) => db.execute('INSERT INTO events DEFAULT VALUES', [], options)
  const beside = (title: string, work: () => Promise<unknown>) =>
    pause(BESIDE_AFTER_MS).then(() => attempt(title, work))
  await write()
  const [deletion, ...others] = await Promise.all([
    // The node's own timeout must come first.
    attempt(`\`${DELETE}\``, () => db.execute(DELETE, [], { timeoutMs: STALL_MS })),
    beside('a write beside it', write),
    beside('a read beside it', () => db.query('SELECT count(*) FROM events')),
  ])
  const afterwards = await attempt('a write afterwards, and a check that all orders remain', async () => {
    await write(AFTERWARDS)
    await expectValue(db, 'SELECT count(*) FROM orders', ORDERS)
  })
  others.push(afterwards)
  const isMet =
    deletion.result === '`TIMEOUT`' &&
    /items.*order_id/.test(deletion.hint) &&
    others.every(({ result }) => result === SUCCEEDED)
  const rows = [deletion, ...others].map(({ title, result, seconds }) => [title, result, format(seconds)])
  return [
    markdownTable(['100,000 orders, 500,000 items, a cascade without an index', 'result', 'seconds'], rows, 2),
    `The hint of the \`DELETE\`: ${deletion.hint}`,
    `The target is \`TIMEOUT\` with a hint that names the missing index, while all other requests succeed: ${isMet ? 'met' : 'missed'}.`,
  ].join('\n\n')
}

const attempt = async (title: string, work: () => Promise<unknown>) => {
  const sinceMs = performance.now()
  let [result, hint] = [SUCCEEDED, 'none']
  await work().catch((error: unknown) => {
    result = isDbClusterError(error) ? `\`${error.code}\`` : reasonOf(error)
    if (isDbClusterError(error)) hint = oneLine(error.hint ?? hint)
  })
  progress(`  ${title}: ${result}`)
  return { title, result, hint, seconds: (performance.now() - sinceMs) / 1_000 }
}
