import { limitEach, limitTogether } from '../entries/size-limit.js'
import type { Execution } from '../execution.js'
import type { Program } from '../program.js'
import { needsColumns } from '../reads/describe.js'
import type { StatementOutcome } from '../results.js'
import { forCaller, rewriteAfter } from '../rewrite/attempts.js'
import { isGuess, Rewriter } from '../rewrite/rewriter.js'
import { needsTrial } from '../trials/needs-trial.js'
import { tryGuesses, tryProgram } from '../trials/try-program.js'
import type { LockMode } from '../write-lock.js'
import { commitProgram } from './commit-program.js'
import { schemaToKeep, withExactCodes } from './exact-codes.js'
import { checkWithoutForeignKeys } from './without-foreign-keys.js'

/**
 * Runs a write on the leader's node. Every write goes through these stages:
 *
 * ```text
 * request ─▶ 1 try ─▶ 2 lock ─▶ 3 rewrite ─▶ 4 commit ─▶ 5 explain ─▶ outcomes
 *                                   ▲            │
 *                                   └────────────┘ a wrong guess; nothing was applied
 * ```
 *
 * @returns the outcome of each statement. For a transaction, the list ends at the first failure
 * @throws DbClusterError `OUTCOME_UNKNOWN` if the write may have been applied. Any other error means that the write did not run
 */
export const runProgram = async (execution: Execution, program: Program): Promise<readonly StatementOutcome[]> => {
  const { database, deadline, sizeLimit } = execution
  const { atomicity, statements } = program
  const limited = (atomicity === 'transaction' ? limitTogether : limitEach)(statements, sizeLimit)

  // An open transaction skips to stage 4. It already holds the write lock, and its statements were rewritten and tried as they arrived.
  if (program.version !== undefined) return commitProgram(execution, program, limited)
  if (!program.foreignKeys) checkWithoutForeignKeys(statements)

  // 1. Try. Run a possibly slow write on a private view first, because rqlited cannot cancel a write.
  if (await needsTrial(execution, statements)) {
    const failed = await tryProgram(new Rewriter(execution, limited, { atomicity }))
    if (failed !== undefined) return failed
  }

  const unlocks: (() => void)[] = []
  try {
    // 2. Lock. Take the write lock first, so that a write does not occupy a scheduler slot while it waits for an open transaction.
    unlocks.push(await database.writeLock.acquire('shared', deadline))
    unlocks.push(await execution.takeSlot())
    const schemaMode = schemaLockOf(program)
    if (schemaMode !== undefined) unlocks.push(await database.schema.lock.acquire(schemaMode, deadline))
    const schemaBefore = atomicity === 'batch' ? await schemaToKeep(execution, statements) : undefined

    // 3. Rewrite. Times and random values become literals, so that all replicas compute the same rows.
    const rewriter = new Rewriter(execution, limited, { atomicity })
    let sent = await rewriter.rewrite()
    if (atomicity === 'batch' && sent.some(isGuess)) sent = await tryGuesses(rewriter)

    // 4. Commit. If the commit fails because the rewriter guessed wrong (a row count, for example), rewrite the statements and retry.
    let outcomes = await commitProgram(execution, program, sent)
    for (let attempt = 1; ; attempt += 1) {
      const better = await rewriteAfter(rewriter, { sent, outcomes }, attempt)
      if (better === undefined) break
      sent = better
      outcomes = await commitProgram(execution, program, sent)
    }

    // 5. Explain. Give the errors SQLite's exact codes, and remove the traces of the rewrite from errors and rows.
    return await withExactCodes(execution, forCaller(rewriter, outcomes), { statements, atomicity, schemaBefore })
  } finally {
    for (const unlock of unlocks.reverse()) unlock()
  }
}

/** Chooses the mode of the schema lock. A write's result columns are looked up in advance, and the lock keeps ALTER and DROP from changing them. */
const schemaLockOf = ({ statements }: Program): LockMode | undefined => {
  if (statements.some(({ plan }) => plan.kind === 'ddl' && /^(?:ALTER|DROP (?:TABLE|VIEW))/.test(plan.verb)))
    return 'exclusive'
  return statements.some(needsColumns) ? 'shared' : undefined
}
