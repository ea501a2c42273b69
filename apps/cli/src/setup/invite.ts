import { createSecret, formatToken, hashOf } from '@dbcluster/join'
import type { Environment } from '../connection/choose-data-dir.js'
import { argumentFor } from '../connection/find-node.js'
import { withOperatorLine } from '../connection/operator-line.js'

/** `dbcluster invite`. Only the line for the other machine goes to standard output. The node gets only the hash of the secret. */
export const invite = (
  { gateway, dataDir }: { readonly gateway?: true; readonly dataDir?: string },
  environment: Environment,
): Promise<void> =>
  withOperatorLine({ ...environment, dataDir }, async (line) => {
    const [role, secret] = [gateway ? 'gateway' : 'node', createSecret()] as const
    const { nodes } = await line.ask({ op: 'networkStatus' })
    const { inviter, network_id, expires_at } = await line.ask({ op: 'invite', role, hash: hashOf(secret) })
    for (const node of nodes.filter(({ health }) => health !== 'healthy')) {
      const name = argumentFor(node, nodes)
      process.stderr.write(`${name} is down. If it will not come back, run: dbcluster node forget ${name}\n`)
    }
    process.stderr.write(
      `Run this on the new ${role} before ${expires_at}. It works for one machine; keep it secret.\n`,
    )
    process.stdout.write(`dbcluster join ${formatToken({ role, inviter, networkId: network_id, secret })}\n`)
  })
