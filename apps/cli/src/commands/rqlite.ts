import { RECOMMENDED_RQLITE } from '@dbcluster/rqlite'
import { type Command, InvalidArgumentError } from 'commander'
import type { InstallOptions } from '../setup/install-rqlite.js'

/** `dbcluster rqlite install`. */
export const addRqliteCommand = (program: Command, directory: string): void => {
  program
    .command('rqlite')
    .description('manage the rqlited of this machine')
    .command('install')
    .description(`download the official rqlite ${RECOMMENDED_RQLITE} for Linux, check it, and install its rqlited`)
    .option(
      '--sha256 <digits>',
      'the checksum that the archive must have (default: one that the release publishes)',
      checksumOption,
    )
    .option('--from <source>', 'the URL or file of an archive, instead of the release on github.com')
    .option('--to <file>', 'where the program goes', '/usr/local/bin/rqlited')
    .action(async (options: InstallOptions) => {
      const [{ installRqlite }, { runDoctor }, { glibcVersion }, { RELEASE_API }] = await Promise.all([
        import('../setup/install-rqlite.js'),
        import('./doctor/run.js'),
        import('./doctor/machine.js'),
        import('../setup/published-checksums.js'),
      ])
      const passes = async (rqlited: string): Promise<boolean> => {
        await runDoctor({ rqlited, set: [] }, directory)
        return process.exitCode === 0
      }
      const { platform, arch } = process
      const isMusl = platform === 'linux' && glibcVersion() === undefined
      await installRqlite(options, { directory, platform, arch, isMusl, releaseApi: RELEASE_API, passes })
    })
}

const checksumOption = (text: string): string => {
  if (/^[0-9a-f]{64}$/i.test(text)) return text.toLowerCase()
  throw new InvalidArgumentError('Expected 64 hexadecimal digits.')
}
