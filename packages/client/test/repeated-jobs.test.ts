import { DbClusterError, type Operation } from '@dbcluster/protocol'
import { afterEach, expect, jest, test } from '@jest/globals'
import { createClient } from '../src/index.js'
import type { AskNodes } from '../src/jobs/ask-nodes.js'
import { sendImport } from '../src/jobs/send-import.js'

const job = 'a'.repeat(32)
const transfer = `node-${job}`

afterEach(() => void jest.restoreAllMocks())

/** A client whose server answers with the result of `respond`. */
const clientOf = (respond: (request: string, body: Record<string, unknown>) => object) =>
  createClient({
    url: 'http://127.0.0.1:1',
    apiKey: 'key',
    fetch: async (to, init) => {
      const answer = respond(`${init?.method} ${new URL(String(to)).pathname}`, JSON.parse(String(init?.body ?? '{}')))
      if (!(answer instanceof DbClusterError)) return Response.json(answer)
      return Response.json({ error: { code: answer.code, message: answer.message } }, { status: answer.status })
    },
  })

test.each([
  ['after an unknown outcome', {}, [undefined, true]],
  ["from the start if the id is the caller's", { job }, [true, true]],
])('a restore is marked as repeated %s', async (_, options, expected) => {
  const marks: unknown[] = []
  const client = clientOf((request, { repeated }) => {
    const isLost = request.endsWith('/restore') && marks.push(repeated) === 1
    return isLost ? new DbClusterError('OUTCOME_UNKNOWN', 'lost') : { transfer, job, phase: 'done', bytes: 1 }
  })
  await client.backups.restore('shop', { as: 'shop', replace: true, ...options })
  expect(marks).toEqual(expected)
})

test('a cancellation deletes the file of an export that is done', async () => {
  const requests: string[] = []
  const client = clientOf((request) => {
    requests.push(request)
    return { jobs: [{ job, state: 'done', status: { transfer, phase: 'ready' } }], unreachable: [] }
  })
  await client.jobs.cancel(job)
  expect(requests).toContain(`DELETE /v1/transfers/${transfer}`)
})

test('an import keeps its job alive while a slow source fills a part', async () => {
  const now = jest.spyOn(performance, 'now').mockReturnValue(0)
  const sent: string[] = []
  const ask = async ({ op }: Operation) => {
    sent.push(op)
    return { transfer, job, phase: sent.includes('writePart') ? 'done' : 'receiving' }
  }
  async function* source() {
    for (let seconds = 0; seconds <= 70; seconds += 10) {
      now.mockReturnValue(1_000 * seconds)
      yield new Uint8Array(1)
    }
  }
  await sendImport(ask as AskNodes, { op: 'import', database: 'shop' }, { source: source() })
  expect(sent.slice(0, 5)).toEqual(['import', 'transfer', 'transfer', 'transfer', 'writePart'])
})
