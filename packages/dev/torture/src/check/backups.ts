import type { Invocation, Outputs, RunHeader } from '../history/event.js'
import type { Operation } from '../history/operations.js'
import { checkBank } from './bank.js'
import { checkLinearizable } from './linearizable.js'
import { answered, describe, writtenValue } from './reads.js'
import { checkSeenValues } from './seen-values.js'
import { wrongMarks } from './transactions.js'
import { Findings, type Verdict } from './verdict.js'

/**
 * A restored backup is judged as a `strong` read of its whole database, made while the backup was taken. So it has all that was
 * acknowledged before, nothing that failed or was sent later, and no part of a transaction.
 */
export const checkBackups = (operations: readonly Operation[], header: RunHeader, quietFrom: number): Verdict => {
  const findings = new Findings()
  const backups = answered(operations, 'backup.create')
  const judged: Operation[] = []
  for (const { invocation, output } of answered(operations, 'backup.restore')) {
    // A database that has not changed is not stored again, so several requests can name the same backup.
    for (const backup of backups) {
      if (backup.invocation.key !== invocation.key || backup.output !== invocation.value) continue
      judged.push(backup)
      for (const finding of compareRestored(operations, header, backup, output))
        findings.add(`${describe(backup)}: ${finding}`)
    }
  }
  if (judged.length === 0) findings.add('no backup was restored')
  const underLoad = judged.filter(({ id }) => id < quietFrom).length
  const note = `${underLoad} of them taken under load and faults; ${backups.length} taken in all`
  return findings.verdict('a restore gives what was there', judged.length, note)
}

/** What is wrong with a restored database, if it is taken for a `strong` read during the operation `backup`. */
export const compareRestored = (
  operations: readonly Operation[],
  header: RunHeader,
  backup: Operation,
  content: Outputs['backup.restore'],
): readonly string[] => {
  const writes = operations.filter(
    ({ id, invocation }) =>
      id < backup.end &&
      invocation.key.startsWith(`${backup.invocation.key}/`) &&
      writtenValue(invocation) !== undefined,
  )
  const reads = content.map(({ f, key, output }): Operation => {
    const invocation: Invocation = { f, key, level: 'strong' }
    return { ...backup, invocation, output }
  })
  const history = [...writes, ...reads].sort((a, b) => a.id - b.id)
  const readKeys = new Set(content.map(({ key }) => key))
  const unread = [...new Set(writes.map(({ invocation }) => invocation.key))].filter((key) => !readKeys.has(key))
  const verdicts = [checkLinearizable(history), checkSeenValues(history), checkBank(history, header)]
  return [
    ...unread.map((key) => `${key} was not read from the restored database`),
    ...verdicts.flatMap(({ judged, findings }) => (judged === 0 ? [] : findings)),
    ...wrongMarks(history),
  ]
}
