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

/**
 * The way of every write, on the node of the leader.
 *
 * ```text
 * request ─▶ 1 try ─▶ 2 lock ─▶ 3 rewrite ─▶ 4 commit ─▶ 5 explain ─▶ outcomes
 *                                   ▲            │
 *                                   └────────────┘ a wrong guess; nothing was applied
 * ```
 *
 * @returns the outcome of each statement. Those of a transaction end with its first failure
 * @throws DbClusterError `OUTCOME_UNKNOWN` if the entry may have been applied; otherwise why the program did not run
 */
export const runProgram = async (execution: Execution, program: Program): Promise<readonly StatementOutcome[]> => {
  const { database, deadline, sizeLimit } = execution
  const { atomicity, statements } = program
  const limited = (atomicity === 'transaction' ? limitTogether : limitEach)(statements, sizeLimit)

  // An open transaction holds the write lock, and has rewritten and tried each statement as it arrived. Only stage 4 is left.
  if (program.version !== undefined) return commitProgram(execution, program, limited)

  // 1. Try. rqlited cannot cancel a write, so a program that may take long must first finish on a private view.
  if (await needsTrial(execution, statements)) {
    const failed = await tryProgram(new Rewriter(execution, limited, { atomicity }))
    if (failed !== undefined) return failed
  }

  const unlocks: (() => void)[] = []
  try {
    // 2. Lock. The write lock comes first: a program that waits for an open transaction must not hold a slot meanwhile.
    unlocks.push(await database.writeLock.acquire('shared', deadline))
    unlocks.push(await execution.takeSlot())
    const schemaMode = schemaLockOf(program)
    if (schemaMode !== undefined) unlocks.push(await database.schema.lock.acquire(schemaMode, deadline))
    const schemaBefore = atomicity === 'batch' ? await schemaToKeep(execution, statements) : undefined

    // 3. Rewrite. Times and random values become literals, so that all replicas compute the same rows.
    const rewriter = new Rewriter(execution, limited, { atomicity })
    let sent = await rewriter.rewrite()
    if (atomicity === 'batch' && sent.some(isGuess)) sent = await tryGuesses(rewriter)

    // 4. Commit. If the entry fails because the rewriter has guessed wrong, it is sent again with a better guess.
    let outcomes = await commitProgram(execution, program, sent)
    for (let attempt = 1; ; attempt += 1) {
      const better = await rewriteAfter(rewriter, { sent, outcomes }, attempt)
      if (better === undefined) break
      sent = better
      outcomes = await commitProgram(execution, program, sent)
    }

    // 5. Explain. The caller gets SQLite's own error codes, and none of the node's texts.
    return await withExactCodes(execution, forCaller(rewriter, outcomes), { statements, atomicity, schemaBefore })
  } finally {
    for (const unlock of unlocks.reverse()) unlock()
  }
}

/** No other program may change the columns of a statement between their lookup and the commit. */
const schemaLockOf = ({ statements }: Program): LockMode | undefined => {
  if (statements.some(({ plan }) => plan.kind === 'ddl' && /^(?:ALTER|DROP (?:TABLE|VIEW))/.test(plan.verb)))
    return 'exclusive'
  return statements.some(needsColumns) ? 'shared' : undefined
}
