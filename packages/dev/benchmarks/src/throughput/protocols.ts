import { createClient } from '@dbcluster/client'
import { bodyOf, HttpLine, requestOf } from './http-line.js'
import type { Question } from './workloads.js'

/** Where the load goes, and how it speaks there. */
export type Address =
  | { readonly kind: 'rqlited'; readonly url: string }
  | { readonly kind: 'api'; readonly url: string; readonly key: string; readonly database: string }
  | {
      readonly kind: 'sdk'
      readonly peers: readonly string[]
      readonly networkKey: string
      readonly key: string
      readonly database: string
    }

/** Sends one request after the other. */
interface Line<Request, Answer> {
  /** @throws Error with the text of what went wrong */
  ask(request: Request): Promise<Answer>
  close(): void
}

/** One way to ask questions. What can be done beforehand is done by `prepare`, and what few answers need by `outcome`. */
export interface Protocol<Request = unknown, Answer = unknown> {
  prepare(question: Question): Request
  connect(): Line<Request, Answer>
  /** The rows of a read, or how many an insert added. */
  outcome(answer: Answer): unknown
}

/** @returns the protocol of an address; the SDK connects here */
export const protocolOf = async (address: Address): Promise<Protocol> => {
  switch (address.kind) {
    case 'rqlited':
      return rqlited(new URL(address.url))
    case 'api':
      return api(address)
    case 'sdk':
      return sdk(address)
  }
}

const rqlited = (url: URL): Protocol<Buffer, string> => ({
  prepare: ({ sql, args, kind, consistency }) =>
    requestOf(url, kind === 'read' ? `/db/query?level=${consistency}` : '/db/execute', [[sql, ...args]]),
  connect: () => new HttpLine(url),
  outcome: (answer) => {
    const { results } = bodyOf(answer) as { results: [{ values?: unknown; rows_affected?: unknown }] }
    return results[0].values ?? results[0].rows_affected
  },
})

const api = (address: Extract<Address, { kind: 'api' }>): Protocol<Buffer, string> => {
  const { database, key } = address
  const url = new URL(address.url)
  return {
    prepare: ({ sql, args, kind, consistency }) =>
      requestOf(
        url,
        `/v1/database/${kind === 'read' ? 'query' : 'exec'}`,
        { database, sql, args, ...(kind === 'read' ? { consistency } : {}) },
        [`x-api-key: ${key}`],
      ),
    connect: () => new HttpLine(url),
    outcome: (answer) => {
      const body = bodyOf(answer) as { items?: readonly object[]; rows_affected?: unknown }
      return body.items?.map((row) => Object.values(row)) ?? body.rows_affected
    },
  }
}

const sdk = async (address: Extract<Address, { kind: 'sdk' }>): Promise<Protocol> => {
  const { peers, networkKey, key, database: name } = address
  const client = createClient({ bootstrapPeers: peers, networkKey, apiKey: key })
  await client.connect()
  const database = await client.database(name)
  const protocol: Protocol<Question, { values: unknown } | { rowsAffected: number }> = {
    prepare: (question) => question,
    connect: () => ({
      ask: ({ sql, args, kind, consistency }) =>
        kind === 'read' ? database.query(sql, args, { consistency }) : database.execute(sql, args),
      close: () => undefined,
    }),
    outcome: (answer) => ('values' in answer ? answer.values : answer.rowsAffected),
  }
  return protocol
}
