import { postForJson, ResponseError } from '../post.js'
import { any, type Statement } from './reads.js'
import { type Database, Uncommitted } from './workload.js'

interface Pipeline {
  readonly baton: string | null
  readonly results: readonly { readonly response: { readonly result?: { readonly rows: { value: string }[][] } } }[]
}

const CLOSE = { type: 'close' }

const execute = ([sql, ...args]: Statement): object => ({
  type: 'execute',
  stmt: { sql, args: args.map((one) => ({ type: typeof one === 'number' ? 'integer' : 'text', value: String(one) })) },
})

/** A database over libSQL's protocol. Each request or transaction goes to a random one of the URLs. */
export const overLibsql = (urls: readonly string[], name: string, key: string): Database => {
  const headers = { authorization: `Bearer ${key}` }
  const pipelines = urls.map((url) => `${url}/db/${name}/v2/pipeline`)
  const anyUrl = (): string => pipelines[any(pipelines.length) - 1] as string
  const send = (url: string, requests: readonly object[], baton?: string | null): Promise<Pipeline> =>
    postForJson(url, { baton, requests }, headers)
  const rowsOf = async (url: string, statement: Statement) =>
    (await send(url, [execute(statement), CLOSE])).results[0]?.response.result?.rows ?? []
  return {
    one: async (statement) => (await rowsOf(anyUrl(), statement)).length,
    texts: (sql) => Promise.all(pipelines.map(async (url) => String((await rowsOf(url, [sql]))[0]?.[0]?.value))),
    transaction: async (statements) => {
      const [url, [first, ...others]] = [anyUrl(), statements.map(execute)]
      let baton: Pipeline['baton'] | undefined
      try {
        ;({ baton } = await send(url, [execute(['BEGIN IMMEDIATE']), first as object]))
        for (const request of others) ({ baton } = await send(url, [request], baton))
      } catch (error) {
        // An open stream would hold the database until its time is over.
        if (error instanceof ResponseError) baton = /"baton":"([^"]+)"/.exec(error.body)?.[1] ?? baton
        if (baton) await send(url, [CLOSE], baton).catch(() => undefined)
        throw new Uncommitted(error as Error)
      }
      await send(url, [execute(['COMMIT']), CLOSE], baton)
    },
  }
}

interface RqliteResult {
  readonly values?: readonly (readonly unknown[])[]
  readonly rows_affected?: number
}

/** A database of bare rqlite, at a random member. It has no open transactions, so it gets one request instead. */
export const overRqlite = (urls: readonly string[]): Database => {
  const send = async (path: string, statements: readonly Statement[]): Promise<RqliteResult> => {
    const url = `${urls[any(urls.length) - 1]}/db/${path}`
    return (await postForJson<{ results: RqliteResult[] }>(url, statements)).results[0] ?? {}
  }
  return {
    one: async (statement) => {
      const { values, rows_affected } = await send(/^select/i.test(statement[0]) ? 'query' : 'request', [statement])
      // Some versions of rqlite return no rows for a write.
      return values?.length ?? rows_affected ?? 0
    },
    texts: async (sql) => [String((await send('query?level=strong', [[sql]])).values?.[0]?.[0])],
    transaction: async (statements) => void (await send('request?transaction', statements)),
  }
}
