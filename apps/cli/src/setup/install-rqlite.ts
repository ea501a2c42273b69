import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { chmod, link, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { DbClusterError } from '@dbcluster/protocol'
import { howToGetRqlite, RECOMMENDED_RQLITE } from '@dbcluster/rqlite'
import { untilInterrupted } from '../terminal/until-interrupted.js'
import { ARCHIVE_MAX_BYTES, download } from './download.js'
import { requirePublished } from './published-checksums.js'

/** The options of `dbcluster rqlite install`. */
export interface InstallOptions {
  /** In lower case. @default one of those that the recommended release publishes */
  readonly sha256?: string
  readonly from?: string
  readonly to: string
}

/** The machine that gets the program. */
export interface InstallMachine {
  /** Where the command was typed. */
  readonly directory: string
  /** As in `process`. */
  readonly platform: string
  readonly arch: string
  /** Whether its C library is musl, as on Alpine. @default false */
  readonly isMusl?: boolean
  /** The URL that describes the recommended release, with the checksums of its files. */
  readonly releaseApi: string
  /** Runs the checks of `dbcluster doctor` on a binary. */
  passes(rqlited: string): Promise<boolean>
}

/** The names that rqlite's releases have for the processors on which dbcluster runs. */
const ARCHITECTURES: Readonly<Record<string, string>> = { x64: 'amd64', arm64: 'arm64' }

/** The archive of the recommended release. @throws DbClusterError `RQLITED_NOT_FOUND` on other systems than Linux on x64, and on ARM64 with glibc */
export const releaseUrl = ({
  platform,
  arch,
  isMusl,
}: Pick<InstallMachine, 'platform' | 'arch' | 'isMusl'>): string => {
  const [version, name] = [`v${RECOMMENDED_RQLITE}`, ARCHITECTURES[arch]]
  if (isMusl && arch === 'arm64')
    throw new DbClusterError('RQLITED_NOT_FOUND', `rqlite ${RECOMMENDED_RQLITE} has no archive for ARM64 with musl`, {
      hint: 'use a system with glibc 2.34 or newer, such as Debian 12',
    })
  if (platform === 'linux' && name !== undefined)
    return `https://github.com/rqlite/rqlite/releases/download/${version}/rqlite-${version}-linux-${name}${isMusl ? '-musl' : ''}.tar.gz`
  throw new DbClusterError(
    'RQLITED_NOT_FOUND',
    `this command has no rqlite ${RECOMMENDED_RQLITE} for ${platform}-${arch}`,
    {
      hint: howToGetRqlite(platform, arch),
    },
  )
}

/**
 * Installs rqlited. Nothing of the archive is unpacked before its checksum is compared, and the program gets its name only after
 * it has passed the checks.
 * @throws DbClusterError `FILE_INVALID`, `RQLITED_NOT_FOUND`, `RQLITED_REFUSED`, `CONFIG_INVALID`, `CONFLICT` if another program has that name
 */
export const installRqlite = async (options: InstallOptions, machine: InstallMachine): Promise<void> => {
  const source = sourceOf(options.from ?? releaseUrl(machine), machine.directory)
  const to = resolve(machine.directory, options.to)
  // Beside the target, because /tmp may not allow programs to run.
  const folder = await mkdtemp(join(dirname(to), '.rqlite-')).catch((cause: NodeJS.ErrnoException) => {
    throw new DbClusterError('CONFIG_INVALID', `cannot write to ${dirname(to)}: ${cause.code}`, {
      hint: 'run the command as root, or name another place with --to',
      cause,
    })
  })
  try {
    const [archive, binary] = [join(folder, 'archive.tar.gz'), join(folder, 'rqlited')]
    const sha256 = await untilInterrupted((signal) => download(source, archive, signal))
    process.stdout.write(`SHA-256 of the archive: ${sha256}\n`)
    if (options.sha256 !== undefined) compare(sha256, options.sha256)
    else await untilInterrupted((signal) => requirePublished(sha256, machine.releaseApi, signal))
    const program = await unpack(archive)
    if (existsSync(to)) return await requireSame(to, program)
    await writeFile(binary, program, { flush: true })
    // The umask must not keep the user of the service from running it.
    await chmod(binary, 0o755)
    if (!(await machine.passes(binary)))
      throw new DbClusterError('RQLITED_REFUSED', 'the checks have not passed, and nothing was installed', {
        hint: 'correct what has failed, and run the command again',
      })
    await link(binary, to)
    process.stdout.write(`Installed ${to}\n`)
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}

/** The error does not quote the URL, which may have a password. */
const sourceOf = (from: string, directory: string): URL | string => {
  if (!/^https?:\/\//.test(from)) return resolve(directory, from)
  const url = URL.canParse(from) ? new URL(from) : undefined
  if (url !== undefined && url.username + url.password === '') return url
  throw new DbClusterError('CONFIG_INVALID', '--from is not a valid URL, or has a user name or a password', {
    hint: 'correct it, or download the archive yourself and name its file with --from',
  })
}

const compare = (arrived: string, expected: string): void => {
  if (arrived === expected) return
  throw new DbClusterError('FILE_INVALID', `the archive has the checksum ${arrived}, not ${expected}`, {
    hint: 'nothing was installed. Check that the checksum is that of this archive; if it is, do not trust the source',
  })
}

/** `tar` writes to its output, so no name in the archive can lead to a file elsewhere. */
const unpack = async (archive: string): Promise<Buffer> => {
  const tar = async (...args: readonly string[]): Promise<Buffer> =>
    (await promisify(execFile)('tar', args, { encoding: 'buffer', maxBuffer: ARCHIVE_MAX_BYTES })).stdout
  try {
    const member = /^(?:\.\/)?(?:\w[\w.-]*\/)?rqlited$/m.exec(String(await tar('-tzf', archive)))?.[0]
    if (member === undefined) throw new Error('it has no file rqlited')
    return await tar('-xzOf', archive, member)
  } catch (cause) {
    throw new DbClusterError('FILE_INVALID', `tar cannot unpack the archive: ${(cause as Error).message.trim()}`, {
      hint: 'it must be the .tar.gz of an rqlite release, and tar must be installed',
      cause,
    })
  }
}

/** A node would run a mix of versions if its binary changed while it runs. */
const requireSame = async (file: string, program: Buffer): Promise<void> => {
  if (program.equals(await readFile(file).catch(() => Buffer.alloc(0))))
    return void process.stdout.write(`${file} is this program already\n`)
  throw new DbClusterError('CONFLICT', `${file} exists, and is another program`, {
    hint: 'name a new file with --to, and see docs/rqlite.md#upgrade-rqlite',
  })
}
