import { whileChanging } from '../../integrity/sleeping-files.js'
import { currentTerm } from '../../internals/raft-log.js'
import { writeCurrentTerm } from '../../internals/rewrite-raft-log.js'
import { replaceVoters } from '../../internals/voters-on-disk.js'
import type { CopiedVoters } from '../sleeper-copies.js'
import { recoveryOnDisk } from './lineage.js'

/**
 * Writes the voters and the term of a copy into the files of a replica that has not run since. With that term, the replica refuses a
 * replaced leader that still runs. The term is written last, so it also shows that the change is complete.
 * @param stopStrays stops any process that still uses the directory. Undefined if none can
 */
export const writeCopiedVoters = async (
  directory: string,
  { term, recovery, voters }: CopiedVoters,
  stopStrays: (() => Promise<void>) | undefined,
): Promise<void> => {
  const isDone = async (): Promise<boolean> => (await currentTerm(directory)) >= term
  if ((await recoveryOnDisk(directory)) !== recovery || (await isDone().catch(() => false))) return
  // A log that changes while it is read may show no term.
  await stopStrays?.()
  if (await isDone()) return
  await whileChanging(directory, async () => {
    await replaceVoters(directory, voters)
    await writeCurrentTerm(directory, term)
  })
}
