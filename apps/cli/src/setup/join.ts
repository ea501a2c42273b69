import { setTimeout as pause } from 'node:timers/promises'
import { loadNodeConfig, type ParsedSet } from '@dbcluster/config'
import { fetchWelcome, type Joiner, parseToken, type Welcome } from '@dbcluster/join'
import { DbClusterError } from '@dbcluster/protocol'
import { loadOrCreateIdentity } from '@dbcluster/runtime'
import { withOperatorLine } from '../connection/operator-line.js'
import { askSecret } from '../terminal/ask-user.js'
import { onWarnings } from '../terminal/warnings.js'
import { type HttpOptions, httpSettings } from './http-settings.js'
import { addressTowards, requireOpenPorts } from './join-ports.js'
import { Machine, type SetupEnvironment } from './machine.js'
import { nextSteps } from './next-steps.js'
import { offerRqlite } from './offer-rqlite.js'
import { machineSettings, renderConfig, setting } from './render-config.js'
import { type SetupOptions, Target } from './target.js'

/** The options of `dbcluster join`. */
export interface JoinOptions extends SetupOptions, HttpOptions {
  readonly address?: string
}

/** A new member first copies the votes on all names, which takes longest. */
const ADMITTED_WITHIN_MS = 120_000
const MORE_MS_PER_REPLICA = 2
const POLL_MS = 250

/**
 * `dbcluster join`. The identity is on disk before the token is used, so the same command can continue after any failure.
 * @throws DbClusterError `CONFLICT` on a used machine, `NODE_UNREACHABLE` for closed ports, `NOT_ADMITTED`, and those of a refused token
 */
export const joinNetwork = async (
  given: string | undefined,
  options: JoinOptions,
  environment: SetupEnvironment,
): Promise<void> => {
  // Standard input may have the whole line that `invite` prints.
  const token = parseToken((given ?? (await askSecret('Token: '))).trim().replace(/^dbcluster join /, ''))
  const { role, networkId } = token
  const target = new Target({ role, setup: `join ${networkId} as ${role}`, directory: environment.directory }, options)
  await target.checkUnused()
  const machine = new Machine(target, options, environment.programs)
  const address = options.address ?? (await addressTowards(token.inviter))
  const own = [
    ...(role === 'node'
      ? await machineSettings(target, address, options.set)
      : [setting('gateway.network_key_file', target.keyFile('network.key'))]),
    ...httpSettings(role, { ...options, address }, environment.directory),
  ]
  // A key of the backup store may be valid only beside the shared ones.
  const beforeWelcome = renderConfig(
    target,
    own,
    options.set.filter((set) => !set.startsWith('backup.')),
  )

  if (role === 'node') await offerRqlite(beforeWelcome, options, environment)
  await machine.stopService()
  await target.write(async () => {
    const { privateKey } = await loadOrCreateIdentity(target.keyFile('identity.key'), onWarnings())
    const joiner: Joiner = { token, privateKey }
    if (role === 'node') await requireOpenPorts(joiner, loadNodeConfig({ text: beforeWelcome, directory: '/' }).config)
    const welcome = await fetchWelcome(joiner)
    await target.install(
      renderConfig(target, [...own, ...settingsOf(welcome, target)], options.set),
      secretsOf(welcome),
    )
  })
  await machine.check()
  if ((await machine.start()) && role === 'node') await untilAdmitted({ ...environment, dataDir: target.dataDir })
  process.stderr.write(nextSteps(role))
}

const settingsOf = ({ peers, settings, files }: Welcome, target: Target): readonly ParsedSet[] => [
  setting(target.role === 'node' ? 'discovery.bootstrap_peers' : 'gateway.bootstrap_peers', peers),
  ...settings,
  ...files.map(({ path, name }) => ({ path, value: target.keyFile(name) })),
]

/** The network key comes first: with it, the directory belongs to this network. */
const secretsOf = ({ networkKey, clusterKey, files }: Welcome): Readonly<Record<string, string>> => ({
  'network.key': networkKey,
  ...(clusterKey === undefined ? {} : { 'cluster.key': clusterKey }),
  ...Object.fromEntries(files.map(({ name, text }) => [name, text])),
})

const untilAdmitted = (from: SetupEnvironment & { readonly dataDir: string }): Promise<void> =>
  withOperatorLine(from, async (line) => {
    process.stderr.write('Waiting for the members to admit this node\n')
    const untilMs = performance.now() + ADMITTED_WITHIN_MS
    for (; ; await pause(POLL_MS)) {
      const { waiting, nodes } = await line.ask({ op: 'networkStatus' })
      if (waiting === undefined) return void process.stdout.write(`Joined. The network has ${nodes.length} nodes.\n`)
      const replicas = nodes.reduce((sum, { databases }) => sum + databases, 0)
      if (performance.now() > untilMs + MORE_MS_PER_REPLICA * replicas)
        throw new DbClusterError('NOT_ADMITTED', `this node runs, but is not a member yet: ${waiting.reason}`, {
          hint: `${waiting.advice}. The node keeps trying, and \`dbcluster node list\` shows when it is admitted`,
        })
    }
  })
