import { holdGuards, isFree, type PortGuards } from './port-blocks.js'

/** The port of the HTTP API in all examples of the documentation. */
export const USUAL_PORT = 8080

/**
 * The cluster with the usual port also listens on this one. Without it, two clusters that start at the same moment would
 * both find the usual port free.
 */
const GUARD_PORT = 9500

const NO_GUARDS: PortGuards = { taken: [], release: async () => undefined }

/** What {@link chooseApiPort} chooses from. */
export interface ApiPorts {
  /** Used without a check, so that the node itself reports what is wrong with it. 0 stands for the spare port. */
  readonly asked?: number | undefined
  /** @default 8080 */
  readonly usual?: number
  /** The guard of the usual port. */
  readonly guard?: number
  /** Used if the usual port is taken. */
  readonly spare: number
}

/** Chooses the port of the HTTP API of the first node. The guards keep other clusters from choosing the same port. */
export const chooseApiPort = async ({
  asked,
  usual = USUAL_PORT,
  guard = GUARD_PORT,
  spare,
}: ApiPorts): Promise<{ readonly port: number; readonly guards: PortGuards }> => {
  if (asked !== undefined) return { port: asked || spare, guards: NO_GUARDS }
  const guards = await holdGuards([guard])
  if (guards.taken.length === 0 && (await isFree(usual))) return { port: usual, guards }
  await guards.release()
  return { port: spare, guards: NO_GUARDS }
}
