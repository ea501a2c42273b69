import { isDbClusterError, type SqlInputArgs, type SqlValue } from '@dbcluster/client'
import { useCallback, useEffect, useState } from 'preact/hooks'
import { LIVE_MS, type Resource, useEventCount } from '../../../hooks.js'
import type { DatabaseRef } from '../../../routes.js'
import { useSession } from '../../../session.js'
import { open } from '../open.js'

type Rows = readonly (readonly SqlValue[])[]

/**
 * The rows of a query, which follow its changes while the tab is visible. A hidden tab closes its stream, because a browser has only
 * six connections to a server.
 */
export const useLiveRows = (
  of: DatabaseRef,
  { sql, args }: { readonly sql: string; readonly args: SqlInputArgs },
): Resource<Rows> => {
  const session = useSession()
  useEventCount(() => document, 'visibilitychange')
  const isVisible = !document.hidden
  const key = JSON.stringify([of, sql, args], (_, value) => (typeof value === 'bigint' ? `${value}n` : value))
  const [state, setState] = useState<{
    readonly key?: string
    readonly value?: Rows | undefined
    readonly error?: unknown
  }>({})
  const [round, setRound] = useState(0)
  const reload = useCallback(() => setRound((last) => last + 1), [])
  useEffect(() => {
    const stop = new AbortController()
    const { signal } = stop
    const show = (value: Rows): void => (signal.aborted ? undefined : setState({ key, value }))
    const follow = async (): Promise<void> => {
      const database = await open(session, of)
      try {
        for await (const { values } of database.watch(sql, args, { signal, onRetry })) {
          show(values)
          if (!isVisible) return
        }
      } catch (error) {
        // At the limit of streams, the rows are read once.
        if (!isDbClusterError(error) || error.code !== 'CONCURRENCY_LIMITED') throw error
        show((await database.query(sql, args, { peek: true, signal })).values)
      }
    }
    let timer: ReturnType<typeof setTimeout> | undefined
    follow().catch((error: unknown) => {
      if (signal.aborted) return
      setState((last) => ({ key, value: last.key === key ? last.value : undefined, error }))
      if (isDbClusterError(error) && error.retryable) timer = setTimeout(reload, LIVE_MS)
    })
    return () => {
      stop.abort()
      clearTimeout(timer)
    }
  }, [session, key, round, isVisible])
  return { value: state.value, error: state.error, isLoading: state.key !== key, reload }
}

/** The page shows that its rows are no longer live. The first result of a new stream removes that notice. */
const onRetry = (error: unknown): never => {
  throw error
}
