import { toCamelCase } from '@dbcluster/client/internal'
import { isFilled, NO_SETTINGS, newStates } from './state.js'
import { type Step, wakes } from './step.js'

/** The SDK retries a sign-up for this long if every response is lost. */
const TIMEOUT_MS = 10_000

/** Signs a customer up, with the database of the scene as the template if it has tables. Half of the time, the application repeats the call as after a crash. */
export const signUp: Step['plan'] = (scene) => {
  const { chance, stamp } = scene
  const template = isFilled(scene.state) ? scene.state : undefined
  const { name, state } = template ? scene.other : scene
  if (state !== undefined && chance.happens(0.8)) return undefined
  const labels = { plan: String(stamp) }
  const own = chance.happens(0.5) ? { max_size: 2 ** 24 + stamp, protected: chance.happens(0.3) } : {}
  const settings = { ...NO_SETTINGS, max_size: template?.settings.max_size ?? null, ...own, labels }
  const options = {
    from: template && scene.name,
    labels,
    settings: toCamelCase<object>(own),
    owner: `user-${stamp}`,
    timeoutMs: TIMEOUT_MS,
  }
  const repeats = chance.happens(0.5)
  return {
    target: name,
    text: `${template ? `into ${name}` : 'empty'}${repeats ? ', twice' : ''}`,
    installs: true,
    signsUp: true,
    source: template && { name: scene.name, life: scene.life, isTemplate: true },
    // Also a database without tables belongs to somebody else.
    refusals: [state !== undefined && 'CONFLICT'],
    after: (template ? [template] : newStates([])).map((source) => ({ ...source, settings })),
    send: async ({ client }) => {
      const { created } = await client.databases.create(name, { ...options, wake: wakes(scene) })
      if (!created) throw new Error('a new database has created: false')
      if (!repeats) return
      const stranger = await client.databases.create(name, { ...options, owner: undefined }).catch(() => undefined)
      if (stranger !== undefined) throw new Error('a sign-up without an owner has got an existing database')
      // The first call has made the database, so a disturbed repeat does not count. A wrong answer does.
      const again = await client.databases.create(name, options).catch((error: { code?: string }) => {
        if (error.code === 'CONFLICT') throw error
      })
      if (again?.created) throw new Error('a repeated sign-up has created: true')
    },
  }
}
