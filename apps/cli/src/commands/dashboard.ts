import { createLogger, onShutdownSignals } from '@dbcluster/runtime'
import type { Command } from 'commander'
import { chooseDataDir, type Environment } from '../connection/choose-data-dir.js'
import { withNode } from '../connection/node-connection.js'
import { integerOption, nodeOption } from '../terminal/options.js'

const INTERRUPTED = 130

/** `dbcluster dashboard`. */
export const addDashboardCommand = (program: Command, environment: Environment): void => {
  program
    .command('dashboard')
    .description('serve the dashboard for operators on this machine, and print its link; Ctrl-C stops it')
    .addOption(nodeOption())
    .option('--port <port>', 'port on 127.0.0.1 (default: a free one)', integerOption(1, 65_535))
    .action(async ({ dataDir, port = 0 }: { readonly dataDir?: string; readonly port?: number }) => {
      // On demand: other commands start faster without the HTTP server.
      const { serveDashboard } = await import('../dashboard/serve-dashboard.js')
      await withNode(await chooseDataDir(environment, dataDir), 'libp2p', async (node) => {
        const server = await serveDashboard({ ...node, port, logger: createLogger({ level: 'error' }) })
        const stopped = new Promise((onShutdown) =>
          onShutdownSignals({ onShutdown, onImmediate: () => process.exit(INTERRUPTED) }),
        )
        process.stdout.write(describe(server.link))
        await stopped
        await server.close()
      })
    })
}

const describe = (link: string): string => {
  const { port } = new URL(link)
  return `The dashboard is at

  ${link}

The link gives the rights of an operator until you stop this command with Ctrl-C.
From another machine, first run: ssh -N -L ${port}:127.0.0.1:${port} THIS_HOST
`
}
