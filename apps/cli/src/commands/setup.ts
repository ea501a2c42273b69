import { type Command, Option } from 'commander'
import type { InitOptions } from '../setup/init.js'
import type { JoinOptions } from '../setup/join.js'
import type { SetupEnvironment } from '../setup/machine.js'
import { listOption, nodeOption } from '../terminal/options.js'

/** `dbcluster init`, `invite` and `join`: from empty machines to a network. Other commands start faster without their code. */
export const addSetupCommands = (program: Command, environment: SetupEnvironment): void => {
  setupOptions(
    program
      .command('init')
      .description('create a network on this machine, and print its first API key')
      .requiredOption('--address <host>', 'the address by which the other machines reach this one')
      .option('--app <name>', 'the app of the first API key', 'myapp')
      .option('--backup-store <store>', 'a directory that all nodes mount, https://ENDPOINT/BUCKET[/PREFIX], or none')
      .option('--backup-key <key>', 'encrypts the backups: new, the file of a key, or none (default: new)')
      .option('--s3-access-key-id <id>', 'the access key of the bucket')
      .option('--s3-secret-file <file>', 'a file with the secret of that key'),
  ).action(async (options: InitOptions) => (await import('../setup/init.js')).init(options, environment))

  program
    .command('invite')
    .description('print the command by which one more machine joins; it is valid for 15 minutes')
    .option('--gateway', 'the machine becomes a gateway, and gets no cluster key')
    .addOption(nodeOption())
    .action(async (options: { readonly gateway?: true; readonly dataDir?: string }) =>
      (await import('../setup/invite.js')).invite(options, environment),
    )

  setupOptions(
    program
      .command('join')
      .description('make this machine a node or a gateway of a network')
      .argument('[token]', 'from `dbcluster invite` (default: read from standard input)')
      .option(
        '--address <host>',
        'the address by which the other machines reach this one (default: the one towards the inviter)',
      ),
  ).action(async (token: string | undefined, options: JoinOptions) => {
    // Replaces the arguments in the process list, which every user of the machine can read.
    process.title = 'dbcluster join'
    await (await import('../setup/join.js')).joinNetwork(token, options, environment)
  })
}

const setupOptions = (command: Command): Command =>
  command
    .addOption(
      new Option('--data-dir <directory>', 'for keys and data (default: /var/lib/dbcluster for root, else ./data)').env(
        'DBCLUSTER_NODE__DATA_DIR',
      ),
    )
    .option('--tls-cert <file>', 'serve HTTPS with this certificate chain (PEM)')
    .option('--tls-key <file>', 'the private key of that certificate')
    .addOption(
      new Option('--plain-http', 'serve HTTP without TLS beyond loopback, such as behind a proxy').conflicts('tlsCert'),
    )
    .option('--config <file>', 'write the configuration there, and install no service')
    .option('--set <key=value>', 'a key for the configuration; may be repeated', listOption, [])
    .option('--install-rqlite', 'run `dbcluster rqlite install` if this machine has no rqlited (default: ask)')
    .option('--no-install-rqlite', 'do not ask')
    .option('--no-service', 'do not install and start the systemd service')
    .option('--no-doctor', 'do not run `dbcluster doctor`')
