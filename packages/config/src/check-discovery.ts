import { toPeerMultiaddrs } from './addresses.js'
import { parseFounder } from './founders.js'
import type { KeyPath } from './key-path.js'
import type { Reporter } from './load-file.js'
import type { NodeFile } from './schema/node-schema.js'

const FOUNDERS: KeyPath = ['discovery', 'founders']

/** Checks the founders against each other, and against the other ways to find a network. */
export const checkFounders = ({ node, discovery }: NodeFile, reporter: Reporter): void => {
  const founders = discovery.founders.flatMap((text) => parseFounder(text) ?? [])
  if (founders.length === 0) return
  founders.forEach((founder, at) => {
    const first = founders.findIndex(({ name, address }) => name === founder.name || address === founder.address)
    if (first === at) return
    const message =
      founders[first]?.name === founder.name
        ? `the name ${founder.name} is also the name of entry ${first + 1}; give each founder its own, as NAME=HOST`
        : `the address ${founder.address} is also the address of entry ${first + 1}; give each founder its own host or port`
    reporter.fault('CONFLICT', [[...FOUNDERS, at]], message)
  })
  if (node.name === undefined) {
    const message = 'found founders without node.name; give each node a name that it keeps for good'
    reporter.fault('MISSING_KEY', [FOUNDERS, ['node', 'name']], message)
  }
  if (!discovery.may_found) {
    const message =
      'found false together with discovery.founders; remove may_found, because the founders decide who founds'
    reporter.fault('CONFLICT', [['discovery', 'may_found']], message)
  }
  if (toPeerMultiaddrs(discovery.bootstrap_peers).length > 0) {
    const message =
      'found bootstrap_peers together with discovery.founders; remove them, because a node dials the founders'
    reporter.fault('CONFLICT', [['discovery', 'bootstrap_peers']], message)
  }
}

/** The keys of the network come from one source. */
export const checkKeySources = ({ network }: NodeFile, reporter: Reporter): void => {
  const given = (['secret', 'secret_file', 'key_file', 'cluster_key_file'] as const).filter(
    (key) => network[key] !== undefined,
  )
  const [first, second] = given
  if (second === undefined || first === 'key_file') return
  reporter.fault('CONFLICT', [['network', second]], `found ${given.join(' and ')}; keep only ${first}, or remove it`)
}
