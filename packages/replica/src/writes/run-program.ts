import type { CheckedStatement } from '../check-statements.js'
import { limitEach, limitTogether } from '../entries/size-limit.js'
import type { Execution } from '../execution.js'
import { leaderSchema } from '../lookups/known-schema.js'
import type { Program } from '../program.js'
import { isDefinition } from '../reads/describe.js'
import { forCaller, rewriteAfter } from '../rewrite/attempts.js'
import { isGuess } from '../rewrite/guesses.js'
import { Rewriter } from '../rewrite/rewriter.js'
import { mayFireUnwanted, refuseKeyAction } from '../trials/key-actions.js'
import { needsTrial } from '../trials/needs-trial.js'
import { tryGuesses, tryProgram } from '../trials/try-program.js'
import { schemaToKeep, withExactCodes } from './exact-codes.js'
import { asSmallWrite } from './small-write.js'
import { loneWriteOf, memberOf } from './to-write.js'
import { checkWithoutForeignKeys } from './without-foreign-keys.js'
import type { Committed, Outcomes, Way } from './write.js'
import type { WriteLock } from './write-queue.js'

/**
 * Runs a write on the leader's node. Every write goes through these stages:
 *
 * ```text
 *               ┌── a change of the schema was ahead, or a guarded member's group has failed ──┐
 *               ▼                                                                              │
 * request ─▶ 1 look up ─▶ 2 try ─▶ 3 wait ─▶ 4 rewrite ─▶ 5 commit ────────────────────────────┴─▶ 6 explain ─▶ outcomes
 *                                                ▲            │
 *                                                └────────────┘ a wrong guess
 * ```
 *
 * It goes back only if nothing was applied.
 * @param held the lock of the open transaction that this program commits
 * @throws DbClusterError `OUTCOME_UNKNOWN` if the write may have been applied. Any other error means that the write did not run
 */
export const runProgram = async (execution: Execution, program: Program, held?: WriteLock): Promise<Outcomes> => {
  if (!program.foreignKeys && held === undefined) checkWithoutForeignKeys(program.statements)
  let committed: Committed | Way = changesSchema(program) ? 'locked' : 'group'
  while (typeof committed === 'string') committed = await runStages(execution, program, { way: committed, held })
  return committed
}

const runStages = async (
  execution: Execution,
  program: Program,
  { way, held }: { readonly way: Way; readonly held: WriteLock | undefined },
): Promise<Committed> => {
  const { database, deadline, sizeLimit } = execution
  const { atomicity, statements } = program
  const { queue } = database
  const limited = (atomicity === 'transaction' ? limitTogether : limitEach)(statements, sizeLimit)

  // 1. Look up what is known of the texts under the present schema.
  const { definitions } = queue
  const schema = await leaderSchema(execution)
  const small = way === 'group' ? await asSmallWrite(execution, schema, program) : undefined
  const commit = async (sent: readonly CheckedStatement[], lock: WriteLock | undefined): Promise<Committed> => {
    const write = small
      ? memberOf(execution, program, sent, { small, schema })
      : await loneWriteOf(execution, program, sent)
    return lock ? lock.commit(write, changesSchema(program)) : queue.commit(write, definitions)
  }
  // The statements of an open transaction were tried and rewritten as they arrived.
  if (held !== undefined) return commit(limited, held)
  const isSuspect = mayFireUnwanted(execution, program, schema.known)
  if (isSuspect && way !== 'locked') return 'locked'

  // 2. Try a possibly slow write on a private view first, because rqlited cannot cancel a write.
  if (await needsTrial(execution, schema, statements, small?.guards)) {
    const failed = await tryProgram(new Rewriter(execution, limited, { atomicity }))
    if (failed !== undefined) return failed
  }

  // 3. Wait for the caller's fair share. A write that will wait in line takes no slot from others.
  const lock = way === 'locked' ? await queue.takeLock('request', deadline) : undefined
  let freeSlot: (() => void) | undefined
  try {
    if (lock !== undefined || !queue.isBlocked) freeSlot = await execution.takeSlot()
    const refused = isSuspect ? await refuseKeyAction(execution, program) : undefined
    if (refused !== undefined) return refused
    const schemaBefore = atomicity === 'batch' ? await schemaToKeep(execution, statements) : undefined

    // 4. Rewrite. Times and random values become arguments, so that all replicas compute the same rows.
    const rewriter = new Rewriter(execution, limited, { atomicity })
    let sent = await rewriter.rewrite({ schema: lock ? undefined : schema.known })
    if (atomicity === 'batch' && sent.some(isGuess)) sent = await tryGuesses(rewriter)

    // 5. Commit. If that fails because the rewriter has guessed wrong (a row count, for example), rewrite the statements and retry.
    let outcomes = await commit(sent, lock)
    for (let attempt = 1; typeof outcomes !== 'string'; attempt += 1) {
      const better = await rewriteAfter(rewriter, { sent, outcomes }, attempt)
      if (better === undefined) break
      sent = better
      outcomes = await commit(sent, lock)
    }
    if (typeof outcomes === 'string') return outcomes

    // 6. Explain. Give the errors SQLite's exact codes, and remove the traces of the rewrite from errors and rows.
    return await withExactCodes(execution, forCaller(rewriter, outcomes), { statements, atomicity, schemaBefore })
  } finally {
    freeSlot?.()
    lock?.end()
  }
}

const changesSchema = ({ statements }: Program): boolean => statements.some(({ plan }) => isDefinition(plan))
