import type { NetworkStatus, OverviewResult, Problem } from '@dbcluster/protocol'
import { type Command, Option } from 'commander'
import { type JsonOptions, type ProcessInit, withNetwork } from '../connection/key-connection.js'
import { describeNodes } from '../terminal/describe-nodes.js'
import { summarizeScrub } from '../terminal/describe-scrub.js'
import { APP_KEY, gatewayOption, nodeOption } from '../terminal/options.js'
import { formatAge } from '../terminal/units.js'

/** `dbcluster status`. */
export const addStatusCommand = (program: Command, environment: ProcessInit): void => {
  program
    .command('status')
    .description('whether all is well: the nodes, and each problem with its next step; exit code 1 if there is one')
    .addOption(new Option('--app <name>', 'only count the databases of this app').conflicts('url'))
    .addOption(nodeOption())
    .addOption(gatewayOption(APP_KEY))
    .option('--json', 'as JSON, with recent events')
    .action(({ dataDir, url, app, json }: JsonOptions) =>
      withNetwork({ ...environment, dataDir, url, needs: APP_KEY }, async (ask) => {
        const overview = await ask<'overview'>({ op: 'overview', ...(app === undefined ? {} : { app }) })
        const network = await ask<'networkStatus'>({ op: 'networkStatus' })
        const text =
          json === true
            ? JSON.stringify({ ...overview, network }, undefined, 2)
            : describeStatus(overview, network, Date.now())
        process.stdout.write(`${text}\n`)
        if (overview.problems.length > 0) process.exitCode = 1
      }),
    )
}

/** The sentence, the nodes, the scrub, the problems and the warnings. */
export const describeStatus = (
  {
    summary,
    problems,
    warnings = [],
    restore_test,
    scrub,
  }: Pick<OverviewResult, 'summary' | 'problems' | 'warnings' | 'restore_test' | 'scrub'>,
  // The problems say why a node waits, also if the level is the reason.
  { waiting, level, ...network }: NetworkStatus,
  nowMs: number,
): string =>
  [
    `${summary}.`,
    ...(network.nodes.length > 0 ? [describeNodes(waiting === undefined ? { ...network, level } : network)] : []),
    ...(restore_test === undefined ? [] : [describeRestoreTest(restore_test, nowMs)]),
    ...(scrub ? [summarizeScrub(scrub, nowMs)] : []),
    ...problems.map((problem) => describeProblem(problem, nowMs)),
    ...warnings.map((warning) => `WARNING: ${warning}`),
  ].join('\n\n')

const describeRestoreTest = ({ at, passed }: NonNullable<OverviewResult['restore_test']>, nowMs: number): string =>
  `Last test of a restore: ${passed ? 'passed' : 'FAILED'}, ${formatAge(nowMs - Date.parse(at))}`

const describeProblem = ({ severity, summary, since, next_step }: Problem, nowMs: number): string =>
  `${severity.toUpperCase()}: ${summary}\n  First seen: ${formatAge(nowMs - Date.parse(since))}\n  What to do: ${next_step}`
