import { access, constants, readFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { DbClusterError } from '@dbcluster/protocol'
import { writeFileAtomic } from '@dbcluster/runtime'
import { realPathOf } from './real-path.js'

/** The feed that a position file belongs to. */
export interface Feed {
  readonly app: string
  /** The selection, as `describeSelection` writes it. */
  readonly selection: string
}

const FORMAT = 'dbcluster-changes-1'

/**
 * Reads the positions that `db changes --position` has stored. Returns undefined if the file is missing or empty.
 * @throws DbClusterError `FILE_INVALID`; `CONFLICT` for the file of another feed; `STORE_WRITE_FAILED` if it could not be written later
 */
export const readPositions = async (path: string, feed: Feed): Promise<Map<string, string> | undefined> => {
  await access(dirname(path), constants.W_OK).catch((cause: Error) => refuseWrite(path, cause))
  const hint = 'give --position the name of a new file'
  const text = await readFile(path, 'utf8').catch((cause: NodeJS.ErrnoException) => {
    if (cause.code === 'EISDIR') throw new DbClusterError('FILE_INVALID', `${path} is a directory`, { hint })
    return cause.code === 'ENOENT' ? '' : refuseWrite(path, cause)
  })
  if (text === '') return undefined
  const stored = parse(text)
  if (stored === undefined)
    throw new DbClusterError('FILE_INVALID', `${path} is no position file of \`dbcluster db changes\``, { hint })
  if (stored.app !== feed.app || stored.selection !== feed.selection) {
    const message = `${path} belongs to another feed: --app ${stored.app} ${stored.selection}`
    throw new DbClusterError('CONFLICT', message, { hint })
  }
  return new Map(stored.positions)
}

/** Replaces the file in one step. @throws DbClusterError `STORE_WRITE_FAILED` */
export const writePositions = async (
  path: string,
  feed: Feed,
  positions: ReadonlyMap<string, string>,
): Promise<void> => {
  try {
    await writeFileAtomic(
      realPathOf(path),
      `${JSON.stringify({ format: FORMAT, ...feed, positions: [...positions] })}\n`,
    )
  } catch (cause) {
    refuseWrite(path, cause as Error)
  }
}

/** The error for a file with a position that the nodes refuse. */
export const damagedPositions = (path: string, cause: DbClusterError): DbClusterError =>
  new DbClusterError('FILE_INVALID', `${path} is damaged: ${cause.message}`, {
    hint: 'delete the file to begin again',
    cause,
  })

const parse = (text: string): (Feed & { readonly positions: readonly [string, string][] }) | undefined => {
  try {
    const stored = JSON.parse(text)
    const isPair = (pair: unknown): boolean =>
      Array.isArray(pair) && pair.length === 2 && pair.every((part) => typeof part === 'string')
    return stored.format === FORMAT && stored.positions.every(isPair) ? stored : undefined
  } catch {
    return undefined
  }
}

const refuseWrite = (path: string, cause: Error): never => {
  throw new DbClusterError('STORE_WRITE_FAILED', `cannot keep the position in ${path}: ${cause.message}`, {
    hint: 'check that its directory exists, that you may write there, and that the disk has room',
    cause,
  })
}
