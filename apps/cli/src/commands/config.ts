import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { decodeText } from '@dbcluster/base'
import { type ConfigSources, loadGatewayConfig, loadNodeConfig } from '@dbcluster/config'
import { type Command, Option } from 'commander'
import pc from 'picocolors'
import { listOption } from '../terminal/options.js'

interface CheckOptions {
  readonly kind?: 'node' | 'gateway'
  readonly set: readonly string[]
}

/** `dbcluster config check`: all faults of a configuration file, without starting anything. */
export const addConfigCommand = (program: Command, directory: string): void => {
  const config = program.command('config').description('work with configuration files')
  config
    .command('check')
    .description('list all faults of a configuration file; the exit code is 1 if there are any')
    .argument('<file>')
    .addOption(
      new Option('--kind <program>', 'the program that reads the file (default: detected from its sections)').choices([
        'node',
        'gateway',
      ]),
    )
    .option('--set <key=value>', 'override a key, as the program itself does; may be repeated', listOption, [])
    .action((file: string, options: CheckOptions) => {
      const kind = options.kind ?? kindOf(resolve(directory, file))
      const { warnings } = load(kind, { file, sets: options.set, directory })
      for (const warning of warnings) process.stdout.write(`${pc.yellow('warning')} ${warning}\n`)
      process.stdout.write(`${file}: a valid configuration of a ${kind}\n`)
    })
}

const load = (kind: 'node' | 'gateway', sources: ConfigSources): { readonly warnings: readonly string[] } =>
  kind === 'node' ? loadNodeConfig(sources) : loadGatewayConfig(sources)

/** A file with a `gateway` section is for a gateway. If the file cannot be read, the check itself reports that. */
const kindOf = (path: string): 'node' | 'gateway' => {
  try {
    return /^\ufeff?["']?gateway["']?\s*:/m.test(decodeText(readFileSync(path)).text) ? 'gateway' : 'node'
  } catch {
    return 'node'
  }
}
