import { createHttpTransport } from '@dbcluster/client'
import { DbClusterError } from '@dbcluster/protocol'
import { type Command, Option } from 'commander'
import type { ProcessInit } from '../connection/key-connection.js'
import type { McpConfig } from '../mcp/tools.js'
import { APP_KEY, gatewayOption, integerOption } from '../terminal/options.js'
import { durationOption } from '../terminal/time-options.js'

interface McpOptions extends Pick<McpConfig, 'mode' | 'maxRows' | 'maxBranches'> {
  readonly url?: string
  readonly expires: number
}

const HELP = `
Modes:
  read    the agent changes nothing, and creates no database
  branch  its writes go to a branch that expires; you review it with \`db diff\`, and apply it with \`db promote\`
  full    it writes, branches, promotes and restores, as far as the credential allows`

/** `dbcluster mcp`. It has no `--data-dir`, so that a forgotten URL cannot give an agent the rights of an operator. */
export const addMcpCommand = (program: Command, { credential }: ProcessInit): void => {
  program
    .command('mcp')
    .description('serve the Model Context Protocol to an agent, over standard input and output')
    .addOption(gatewayOption(APP_KEY))
    .addOption(new Option('--mode <mode>', 'what the agent may do').choices(['read', 'branch', 'full']).default('read'))
    .addOption(
      new Option('--expires <duration>', 'in the mode branch: delete each branch after this long')
        .argParser(durationOption)
        .default(durationOption('1d'), '1d'),
    )
    .option('--max-branches <count>', 'in the mode branch: the most branches of this key', integerOption(1, 10_000), 50)
    .option('--max-rows <count>', 'the most rows in a result', integerOption(1, 1_000), 100)
    .addHelpText('after', HELP)
    .action(async ({ url, expires, ...options }: McpOptions) => {
      if (!url || !credential)
        throw new DbClusterError(
          'CONFIG_INVALID',
          `dbcluster mcp needs ${url ? APP_KEY : 'the URL of a node or gateway'}`,
          {
            hint: 'set DBCLUSTER_URL and DBCLUSTER_API_KEY under "env" in the configuration of the MCP client',
          },
        )
      const { serveMcp } = await import('../mcp/serve-mcp.js')
      const transport = createHttpTransport({ url })
      await serveMcp({ transport, credential }, { ...options, branchLifeMs: expires }).finally(() => transport.close())
    })
}
