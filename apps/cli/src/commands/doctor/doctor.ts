import type { Command } from 'commander'
import { listOption } from '../../terminal/options.js'
import type { DoctorOptions } from './run.js'

const MORE_HELP = `
Without --config, only the machine and rqlited are checked. rqlited runs on free ports of loopback, in a temporary directory,
so the command is safe beside a running node. Run it as the user of the node.

Exit code: 0 if no check failed (warnings are allowed), 1 if one failed, 130 if it was interrupted.

Examples:
  dbcluster doctor
  dbcluster doctor --rqlited ./rqlited
  dbcluster doctor --config /etc/dbcluster/node.yaml --json`

/** `dbcluster doctor`: checks whether a node can run on this machine, with the given rqlited and configuration. */
export const addDoctorCommand = (program: Command, directory: string): void => {
  program
    .command('doctor')
    .description('check this machine, an rqlited and the configuration of a node')
    .option(
      '--config <file>',
      "a node's configuration: also check its ports, data directory, keys, peers and backup store",
    )
    .option('--set <key=value>', 'override a key, as the node itself does; may be repeated', listOption, [])
    .option('--rqlited <path>', 'the binary to check (default: the one that a node would find)')
    .option('--json', 'print the results as JSON')
    .addHelpText('after', MORE_HELP)
    .action(async (options: DoctorOptions) => {
      // Import the checks on demand, so that other commands start faster.
      const { runDoctor } = await import('./run.js')
      await runDoctor(options, directory)
    })
}
