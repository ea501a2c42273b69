import { toCamelCase } from '@dbcluster/client/internal'
import type { Settings } from '@dbcluster/protocol'
import { pick } from '../chance.js'
import { isFilled, newStates } from './state.js'
import type { Step } from './step.js'

const DAY_MS = 86_400_000

/** An expiry that no run reaches. */
export const farFuture = (): string => new Date(Date.now() + 30 * DAY_MS).toISOString()

/** Creates an empty database by opening it. That never brings an erased name back. */
export const create: Step['plan'] = ({ name, state, erased }) => {
  if (state !== undefined) return undefined
  return {
    refusals: [erased === 'yes' && 'DATABASE_NOT_FOUND'],
    excuses: erased === 'perhaps' ? ['DATABASE_NOT_FOUND'] : [],
    after: newStates([]),
    send: ({ client }) => client.database(name),
  }
}

/** Deletes a database. */
export const remove: Step['plan'] = ({ name, state }) =>
  state && {
    refusals: [state.settings.protected && 'DATABASE_PROTECTED'],
    after: [undefined],
    send: ({ client }) => client.databases.delete(name),
  }

/** Sends a database to sleep. The nodes refuse that while they work on it. */
export const sleep: Step['plan'] = ({ state }) => state && { excuses: ['CONFLICT'], send: ({ db }) => db.hibernate() }

/** Makes a backup, which later steps may restore. */
export const backUp: Step['plan'] = ({ name, state, life, backups }) => {
  if (!isFilled(state)) return undefined
  return {
    send: async ({ client }) => {
      const { backup } = await client.backups.create(name)
      backups.push({ at: new Date(String(backup?.takenAt)), state, life })
    },
  }
}

/** Changes some settings. No database reaches its `max_size`. */
export const configure: Step['plan'] = ({ state, chance, stamp }) => {
  if (state === undefined) return undefined
  const { settings } = state
  const change: Partial<Settings> = {
    read_only: !settings.read_only && chance.happens(0.2),
    protected: !settings.protected && chance.happens(0.3),
    ...(chance.happens(0.5) && { max_size: 2 ** 24 + stamp }),
    ...(chance.happens(0.5) && { hibernation_timeout: pick(chance, ['3s', '10m', null]) }),
    ...(chance.happens(0.5) && { expires_at: farFuture() }),
    ...(chance.happens(0.5) && { labels: { [pick(chance, ['plan', 'team'])]: String(stamp) } }),
  }
  return {
    text: JSON.stringify(change),
    after: [{ ...state, settings: { ...settings, ...change, labels: { ...settings.labels, ...change.labels } } }],
    send: ({ db }) => db.changeSettings(toCamelCase(change)),
  }
}
