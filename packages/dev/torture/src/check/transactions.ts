import type { Outputs } from '../history/event.js'
import type { Operation } from '../history/operations.js'
import { answered, byKey, describe, isExact } from './reads.js'
import { Findings, type Verdict } from './verdict.js'

/** Results of a step after which the transaction is still open, unless the step was meant to end it. */
const STAYS_OPEN = /^(ok|BLOCKED|SQLITE_CONSTRAINT.*)$/

/**
 * Each transaction of the libSQL client is whole or absent in every read of the marks, and an exact read has those that were
 * acknowledged before it. No statement succeeds after an error ended its transaction.
 */
export const checkTransactions = (operations: readonly Operation[], quietFrom: number): Verdict => {
  const findings = new Findings()
  const all = operations.filter(({ invocation }) => invocation.f === 'marks.write')
  for (const finding of [...wrongMarks(operations), ...all.flatMap(wrongSteps)]) findings.add(finding)
  for (const key of byKey(all).keys()) {
    const isRead = answered(operations, 'marks.read').some(
      ({ id, invocation }) => id > quietFrom && invocation.key === key && isExact(invocation.level),
    )
    if (!isRead) findings.add(`${key}: could not be read at the end`)
  }
  const committed = all.filter(({ outcome }) => outcome === 'ok')
  if (committed.length === 0) findings.add('no transaction of the libSQL client was committed')
  const note = [
    `${committed.length} committed`,
    `${committed.filter(({ via }) => via.startsWith('libsql-ws')).length} of them over WebSocket`,
    `${committed.filter((one) => stepResults(one).some((result) => result !== 'ok')).length} after an error`,
    `${all.filter(({ outcome }) => outcome === 'fail').length} rolled back or failed`,
    `${all.filter(({ outcome }) => outcome === 'open').length} unknown`,
  ]
  return findings.verdict('libSQL transactions are whole or absent', all.length, note.join(', '))
}

/** `ok` or the error code for each step that a libSQL transaction sent; empty for other operations. */
export const stepResults = ({ invocation, output }: Operation): readonly string[] =>
  invocation.f === 'marks.write' && Array.isArray(output) ? output : []

/** Compares each read of the marks with the transactions. @returns the findings */
export const wrongMarks = (operations: readonly Operation[]): readonly string[] =>
  [...byKey(operations).values()].flatMap((own) =>
    answered(own, 'marks.read').flatMap((read) => {
      const seen = stepsById(read.output)
      const found: string[] = []
      for (const writer of own) {
        if (writer.invocation.f !== 'marks.write') continue
        const { value, steps } = writer.invocation
        const whole = steps.flatMap((step, at) => (step === 'mark' ? [at] : []))
        const wrong = wrongPresence(writer, read, whole, seen.get(value))
        if (wrong !== undefined) found.push(`${wrong}: ${describe(writer)}, read by ${describe(read)}`)
        seen.delete(value)
      }
      return [...found, ...[...seen.keys()].map((id) => `nobody sent transaction ${id}, read by ${describe(read)}`)]
    }),
  )

const wrongPresence = (
  writer: Operation,
  read: Operation,
  whole: readonly number[],
  seen: readonly number[] | undefined,
): string | undefined => {
  if (seen === undefined) {
    const isDue = 'level' in read.invocation && isExact(read.invocation.level) && writer.end < read.id
    return isDue && writer.outcome === 'ok' ? 'an acknowledged transaction is missing' : undefined
  }
  if (writer.outcome === 'fail') return `a transaction that was rolled back or failed left marks ${seen}`
  if (writer.id > read.end) return 'a transaction was read before it began'
  return `${seen}` === `${whole}` ? undefined : `a transaction has marks ${seen} instead of ${whole}`
}

const stepsById = (marks: Outputs['marks.read']): Map<number, readonly number[]> => {
  const steps = new Map<number, readonly number[]>()
  for (const [id, step] of marks) steps.set(id, [...(steps.get(id) ?? []), step])
  return steps
}

const wrongSteps = (operation: Operation): readonly string[] => {
  if (operation.invocation.f !== 'marks.write') return []
  const { steps } = operation.invocation
  const results = stepResults(operation)
  const where = `${results} in ${describe(operation)}`
  if (results.some((result, at) => result === 'ok' && (steps[at] === 'violate' || steps[at] === 'abort'))) {
    return [`a statement that violates a constraint succeeded: ${where}`]
  }
  const ended = results.findIndex((result, at) => steps[at] === 'abort' || !STAYS_OPEN.test(result))
  const wentOn = ended >= 0 && (operation.outcome === 'ok' || results.slice(ended + 1).includes('ok'))
  return wentOn ? [`a statement or COMMIT succeeded after the transaction had ended: ${where}`] : []
}
