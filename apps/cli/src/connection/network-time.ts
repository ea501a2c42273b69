import type { GivenTime } from '../terminal/time-options.js'
import type { AskNetwork } from './key-connection.js'

/** How far the time of the network is ahead of this machine's clock. 0 if the clock is right, or if the node does not say its time. */
export const askClockOffsetMs = async (ask: AskNetwork): Promise<number> => {
  const sentMs = Date.now()
  const { time } = await ask<'whoami'>({ op: 'whoami' })
  if (time === undefined) return 0
  const timeMs = Date.parse(time)
  // A right clock has shown that time between the request and its response.
  return timeMs - Math.min(Math.max(timeMs, sentMs), Date.now())
}

/** The time of the network, in milliseconds since 1970. */
export const askTimeMs = async (ask: AskNetwork): Promise<number> => (await askClockOffsetMs(ask)) + Date.now()

/** Milliseconds since 1970. A duration counts from the time of the network, so a wrong clock here cannot choose another moment. */
export const resolveTime = async (ask: AskNetwork, given: GivenTime | undefined): Promise<number | undefined> =>
  typeof given === 'object' ? Math.max(0, given.byOwnClockMs + (await askClockOffsetMs(ask))) : given
