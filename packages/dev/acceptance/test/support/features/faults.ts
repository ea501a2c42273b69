import { setTimeout as pause } from 'node:timers/promises'
import { createClient } from '@dbcluster/client'
import type { TestCluster } from '@dbcluster/testkit'
import { createClient as createLibsqlClient } from '@libsql/client/http'
import { type Chance, pick } from '../chance.js'
import { killAll } from '../placement.js'
import type { Call } from './step.js'

/** The way of one call, and what goes wrong on it. */
export interface Fault {
  readonly text: string
  readonly url: string
  /** Whether the response with this number, from 1, gets lost. The server has handled its request. */
  readonly loses?: (response: number) => boolean
  /** Codes with which it may make the call fail, beside the retryable ones. */
  readonly excuses?: readonly string[]
  readonly before?: () => Promise<unknown>
  readonly during?: () => Promise<unknown>
}

/** The shares of calls with a fault. Kills take long, so most go to the calls with the most stages. */
const RISKS = {
  low: { kill: 0.02, loss: 0.2 },
  medium: { kill: 0.08, loss: 0.45 },
  high: { kill: 0.5, loss: 0.45 },
} as const

/** Chooses the gateway or a node as the server, and perhaps a fault. At most one node is down at a time. */
export const chooseFault = (cluster: TestCluster, chance: Chance, risk: keyof typeof RISKS): Fault => {
  const running = cluster.nodes.filter((node) => node.running)
  const victim = isWhole(cluster) && chance.happens(RISKS[risk].kill) && pick(chance, running)
  const delayMs = chance.happens(0.6) ? 0 : 2 ** chance.integer(2, 10)
  const node =
    chance.happens(0.5) &&
    pick(
      chance,
      running.filter((one) => one !== victim || delayMs > 0),
    )
  const [url, via] = node ? [node.url, `via node ${node.index}`] : [cluster.gateway.url, 'via the gateway']
  if (victim) {
    const text = `${via}, node ${victim.index} is killed`
    if (delayMs === 0) return { url, text: `${text} first`, before: () => killAll(victim) }
    return { url, text: `${text} after ${delayMs} ms`, during: () => pause(delayMs).then(() => killAll(victim)) }
  }
  if (!chance.happens(RISKS[risk].loss)) return { url, text: via }
  const first = pick(chance, [1, 1, 1, 1, 2, 3, 4])
  const last = chance.happens(0.1) ? Number.POSITIVE_INFINITY : first + chance.integer(0, 1)
  return { url, text: `${via}, responses ${first} to ${last} are lost`, loses: (at) => first <= at && at <= last }
}

/** Whether all nodes run. */
export const isWhole = ({ nodes }: TestCluster): boolean => nodes.every(({ running }) => running)

/** Starts the nodes that are down. */
export const heal = async (cluster: TestCluster): Promise<void> => {
  await Promise.all(cluster.nodes.filter(({ running }) => !running).map((node) => node.start()))
  await cluster.settled()
}

/** The error of a call. */
export interface Failure {
  readonly code?: string
  readonly message: string
}

interface Sender {
  readonly apiKey: string
  readonly database: string
  /** The client notices its first lost response when this has ended. */
  onFirstLoss(body: string): Promise<unknown>
}

/** Sends a call once, so all retries are those of the SDK. @returns undefined if it succeeds */
export const sendWith = async (fault: Fault, call: Call, sender: Sender): Promise<Failure | undefined> => {
  const { apiKey, database } = sender
  let responses = 0
  let firstLoss: Promise<unknown> | undefined
  const lossy: typeof fetch = async (...request) => {
    const response = await fetch(...request)
    responses += 1
    if (!fault.loses?.(responses)) return response
    const body = await response.text()
    firstLoss ??= sender.onFirstLoss(body)
    await firstLoss
    throw new TypeError('fetch failed')
  }
  const client = createClient({ url: fault.url, apiKey, fetch: lossy })
  const libsql = createLibsqlClient({ url: `${fault.url}/db/${database}/`, authToken: apiKey, fetch: lossy })
  const db = await client.database(database, { open: false })
  await fault.before?.()
  const [failure] = await Promise.all([
    call.send({ client, db, libsql }).then(() => undefined, toFailure),
    fault.during?.(),
  ])
  libsql.close()
  return failure
}

/** libSQL clients pass on the error of a broken connection as it is. */
const toFailure = (error: Failure): Failure =>
  error.code === undefined && /^(fetch failed|terminated)$/.test(error.message)
    ? { code: 'OUTCOME_UNKNOWN', message: error.message }
    : error
