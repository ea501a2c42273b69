import { Deadline } from '@dbcluster/base'
import { isDbClusterError } from '@dbcluster/protocol'
import type { RqliteResult, RqliteStatement } from '@dbcluster/rqlite'
import type { SentWrites } from '../entries/sent-writes.js'
import { limitGroup } from '../entries/size-limit.js'
import { type Layout, type PlannedStatement, type WriteUnits, writeUnits } from '../entries/write-units.js'
import { firstFailure } from '../results.js'
import type { Member, Outcomes, Waiting } from './write.js'

/** Where groups go. */
export interface EntrySink {
  /** The form and the time of the next entry. */
  layout(): Layout
  /** Sends statements as one entry of the Raft log. */
  commit(
    statements: readonly RqliteStatement[],
    options: Pick<WriteUnits, 'returnsRows' | 'proof' | 'changesNothing'> & {
      readonly deadline: Deadline
      readonly transaction: boolean
      readonly writes: SentWrites
    },
  ): Promise<readonly RqliteResult[]>
}

type Group = readonly Waiting<Member>[]

/** A deferred foreign key, and the check of an open transaction's version, fail a whole entry. */
const ROLLED_BACK: ReadonlySet<string> = new Set(['SQLITE_CONSTRAINT_FOREIGNKEY', 'SQLITE_BUSY_SNAPSHOT'])

/**
 * Commits a group as one transaction, which SQLite runs twice as fast as separate statements. If a statement fails, nothing was applied,
 * and each member is sent again with its own atomicity. It settles all members, goes on if their callers leave, and never rejects.
 * @param mayTryAlone whether a lone member that is no transaction is sent as one first
 */
export const sendGroup = async (sink: EntrySink, group: Group, mayTryAlone: boolean): Promise<void> => {
  const deadline = new Deadline(Math.max(1, ...group.map(({ write }) => Math.ceil(write.deadline.leftMs()))))
  try {
    if (!(triesTransaction(group, mayTryAlone) && (await sendTogether(sink, group, deadline))))
      await sendApart(sink, group, deadline)
  } catch (error) {
    for (const { reject } of group) reject(error)
  } finally {
    deadline.end()
  }
}

const triesTransaction = (group: Group, mayTryAlone: boolean): boolean => {
  if (group.length > 1) return group.every(({ write }) => write.hasDeferredKeys !== true)
  const { planned, isAtomic, isGuarded = false } = (group[0] as Group[number]).write
  if (isGuarded) return mayTryAlone
  return mayTryAlone && !isAtomic && planned.length === 1 && planned.every(isPlainInsert)
}

/** A transaction would copy each page that a large write changes. */
const isPlainInsert = ({ plan }: PlannedStatement): boolean => plan.isInsert && !/\bselect\b/i.test(plan.sql)

/** @returns false if the transaction was rolled back */
const sendTogether = async (sink: EntrySink, group: Group, deadline: Deadline): Promise<boolean> => {
  let outcomes: Outcomes
  try {
    outcomes = await sendEntry(sink, group, { deadline, transaction: true, isTry: true })
  } catch (error) {
    if (isDbClusterError(error) && ROLLED_BACK.has(error.code)) return false
    throw error
  }
  const failure = firstFailure(outcomes)
  // Other replicas may have applied the writes, so none is sent again.
  if (failure?.error.code === 'OUTCOME_UNKNOWN') throw failure.error
  if (failure === undefined) settle(group, outcomes)
  return failure === undefined
}

/** Each transaction gets an entry. The others share one, in which rqlited goes on after a failure. */
const sendApart = async (sink: EntrySink, group: Group, deadline: Deadline): Promise<void> => {
  const send = async (part: Group, transaction: boolean): Promise<void> => {
    const wanted = part.filter(({ write }) => write.deadline.error === undefined)
    if (wanted.length === 0) return
    try {
      settle(wanted, await sendEntry(sink, wanted, { deadline, transaction, isTry: false }))
    } catch (error) {
      for (const { reject } of wanted) reject(error)
    }
  }
  const [first] = group
  const isCommit = first?.write.versionCheck !== undefined
  for (const one of group) one.isSent = false
  // Any other write would change the version that it checks.
  if (isCommit) await send([first], true)
  const others = group.slice(isCommit ? 1 : 0)
  const plain = others.filter(({ write }) => write.isGuarded !== true)
  for (const { write, resolve } of others) if (write.isGuarded === true) resolve('alone')
  await Promise.all([
    send(
      plain.filter(({ write }) => !write.isAtomic),
      false,
    ),
    ...plain.filter(({ write }) => write.isAtomic).map((one) => send([one], true)),
  ])
}

/** @param options.isTry whether the members are sent again after a failure. The history then hides this entry */
const sendEntry = async (
  sink: EntrySink,
  group: Group,
  {
    deadline,
    transaction,
    isTry,
  }: { readonly deadline: Deadline; readonly transaction: boolean; readonly isTry: boolean },
): Promise<Outcomes> => {
  const [planned, callers]: [PlannedStatement[], string[]] = [[], []]
  for (const one of group) {
    one.isSent = true
    for (const statement of one.write.planned) {
      planned.push(statement)
      callers.push(one.write.caller)
    }
  }
  const { versionCheck, caller } = (group[0] as Group[number]).write
  const units = writeUnits(isTry ? limitGroup(planned) : planned, transaction, { versionCheck, ...sink.layout() })
  const { statements, returnsRows, proof, changesNothing } = units
  const writes = units.sentBy(transaction && !isTry ? caller : callers)
  return units.collect(
    await sink.commit(statements, { deadline, transaction, writes, returnsRows, proof, changesNothing }),
  )
}

const settle = (group: Group, outcomes: Outcomes): void => {
  let from = 0
  for (const { write, resolve } of group) {
    resolve(outcomes.slice(from, from + write.planned.length))
    from += write.planned.length
  }
}
