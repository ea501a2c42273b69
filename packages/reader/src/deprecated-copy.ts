import { tmpdir } from 'node:os'
import { type JsonRows, LIMITS, writeJson } from '@dbcluster/protocol'
import type { ReadStatement } from './types.js'
import type { PrivateViews } from './views/private-views.js'
import type { ViewRows } from './views/types.js'

const JOB = {
  stopsAtFailure: true,
  limits: { rowsMax: LIMITS.resultRows, bytesMax: LIMITS.resultBytes },
  timeLimitMs: 2_000,
}

/** @deprecated Use `PrivateView`. */
export interface Trial {
  /**
   * Runs statements as one transaction, and undoes it.
   * @returns what each gave; undefined if one failed, if they took too long, or if the copy is lost
   */
  try(statements: readonly ReadStatement[]): Promise<readonly JsonRows[] | undefined>
  /** Frees the copy. Idempotent. */
  drop(): void
}

/** `FileReader.copy`, on a private view. */
export const openTrial = async (
  views: PrivateViews,
  path: string,
  foreignKeys: boolean,
): Promise<Trial | undefined> => {
  const view = views.open({ path, foreignKeys, spillDirectory: tmpdir(), history: () => [{ sql: 'BEGIN' }] })
  const run: Trial['try'] = async (steps) => {
    const result = await view.run({ steps, ...JOB }).catch(() => undefined)
    view.reset()
    const found = result?.outcomes.flatMap((one, at) => ('failure' in one ? [] : [asJson(one, steps[at])]))
    return found?.length === steps.length && result?.isEstimate === false ? found : undefined
  }
  let last = run([])
  if ((await last) === undefined) return void view.close()
  return {
    try: (steps) => {
      last = last.then(() => run(steps))
      return last
    },
    drop: () => view.close(),
  }
}

const asJson = ({ columns, rows, types, reals }: ViewRows, statement: ReadStatement | undefined): JsonRows => ({
  columns,
  count: rows.length,
  rows: writeJson(rows),
  ...(statement?.withTypes && { types, reals }),
  ...(statement?.withObjects && {
    objects: writeJson(rows.map((row) => Object.fromEntries(columns.map((name, at) => [name, row[at]])))),
  }),
})
