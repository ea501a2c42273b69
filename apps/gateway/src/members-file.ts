import { readFile } from 'node:fs/promises'
import { createChecker, type Logger, type MemberList, MemberListSchema } from '@dbcluster/protocol'
import { writeFileAtomic } from '@dbcluster/runtime'

/** Keeps the list of members over a restart. A failure is logged, and costs only that memory. */
export interface MembersFile {
  read(): Promise<MemberList | undefined>
  /** Writes only a list that differs from the last one written. */
  write(list: MemberList): Promise<void>
}

/**
 * The file also has the bootstrap peers that led to its list. With other ones it is ignored: they may belong to another network.
 * @param file undefined keeps nothing
 */
export const openMembersFile = (
  file: string | undefined,
  bootstrapPeers: readonly string[],
  logger: Logger,
): MembersFile => {
  let written: string | undefined
  let isFailing = false
  return {
    read: async () => {
      if (file === undefined) return undefined
      try {
        const stored = JSON.parse(await readFile(file, 'utf8')) as { bootstrapPeers?: unknown; list?: unknown }
        const list = createChecker(MemberListSchema).check(stored.list)
        return String(stored.bootstrapPeers) === String(bootstrapPeers) ? list : undefined
      } catch (error) {
        const { code, message } = error as NodeJS.ErrnoException
        if (code !== 'ENOENT') logger.warn('The file of members is ignored', { file, reason: message })
        return undefined
      }
    },
    write: async (list) => {
      const text = `${JSON.stringify({ bootstrapPeers, list }, null, 2)}\n`
      if (file === undefined || text === written) return
      try {
        await writeFileAtomic(file, text)
        written = text
        isFailing = false
      } catch (error) {
        const hint = 'set gateway.members_file to a path that this process may write'
        if (!isFailing) logger.warn('The members could not be stored', { file, reason: (error as Error).message, hint })
        isFailing = true
      }
    },
  }
}
