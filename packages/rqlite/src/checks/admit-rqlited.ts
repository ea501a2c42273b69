import { join } from 'node:path'
import { DbClusterError, type Logger } from '@dbcluster/protocol'
import { rememberedSha256Of, sha256Of } from '../binary/binary-facts.js'
import type { RqliteBinary } from '../binary/describe-rqlited.js'
import { EMBEDDED_SHA256, TESTED_RQLITE } from '../binary/versions.js'
import { readJsonFile, writeJsonFile } from '../internals/replica-files.js'
import type { CheckResult } from './check.js'
import { type CheckRqlitedInit, checkRqlited, RQLITED_CHECKS } from './check-rqlited.js'

/** In the data directory. Nodes look for replicas only in directories with `_` in their names, so they ignore both. */
const RECORD_FILE = 'rqlited-checks.json'
const LAB_DIRECTORY = 'rqlited-checks'

/** The format of the record. A record of another format is replaced: it only saves the time of the checks. */
const FORMAT = 2

/** What the checks found of the last binary that passed them. */
interface CheckRecord {
  readonly format: number
  readonly sha256: string
  /** A script that starts another file keeps its hash when that file changes. */
  readonly version: string
  readonly results: readonly CheckResult[]
}

/** Settings of {@link admitRqlited}. */
export interface AdmitRqlitedInit extends Pick<CheckRqlitedInit, 'binary' | 'openFile' | 'limitMs'> {
  /** Of the node, which holds its lock. */
  readonly dataDir: string
  readonly logger: Logger
}

/** Whether the test suite of dbcluster has run on this binary, or on its version. */
export const isTestedRqlited = async (binary: RqliteBinary): Promise<boolean> =>
  TESTED_RQLITE.includes(binary.version) || (await sha256Of(binary.path)) === EMBEDDED_SHA256

/**
 * Runs the checks on a binary that is not a tested one, unless it has passed them in this data directory. A failure is not
 * remembered, because a busy machine or a full disk may have caused it.
 * @returns what the checks found; nothing for a tested binary
 * @throws DbClusterError `RQLITED_REFUSED` at the first failure of a check that protects data
 */
export const admitRqlited = async (init: AdmitRqlitedInit): Promise<readonly CheckResult[]> => {
  const { binary, dataDir, logger } = init
  const { path, version } = binary
  if (TESTED_RQLITE.includes(version)) return []
  const [file, sha256] = [join(dataDir, RECORD_FILE), await rememberedSha256Of(path, dataDir)]
  if (sha256 === EMBEDDED_SHA256) return []
  const known = (await readJsonFile(file)) as Partial<CheckRecord> | undefined
  const isSame = known?.format === FORMAT && known.sha256 === sha256 && known.version === version
  if (isSame && hasAllChecks(known.results)) return known.results
  logger.info('Checking an rqlited that dbcluster was not tested with', {
    path,
    version,
    checks: RQLITED_CHECKS.length,
  })
  const onResult = ({ name, status, message, hint }: CheckResult): void => {
    if (status === 'failed')
      throw new DbClusterError(
        'RQLITED_REFUSED',
        `${path} (rqlite ${version}) failed the check "${name}": ${message}`,
        {
          hint: `${hint}; \`dbcluster doctor --rqlited ${path}\` shows all checks`,
          details: { path, check: name },
        },
      )
    logger.info('Checked rqlited', { check: name, status })
  }
  const results = await checkRqlited({ ...init, directory: join(dataDir, LAB_DIRECTORY), onResult })
  await writeJsonFile(file, { format: FORMAT, sha256, version, results } satisfies CheckRecord)
  return results
}

/** A later release may have more checks. */
const hasAllChecks = (results: unknown): results is readonly CheckResult[] =>
  Array.isArray(results) && RQLITED_CHECKS.every((name) => results.some((result) => result?.name === name))
