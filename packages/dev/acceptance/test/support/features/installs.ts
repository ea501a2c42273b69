import type { Settings } from '@dbcluster/protocol'
import { pick } from '../chance.js'
import { farFuture } from './lifecycle.js'
import { isFilled, NO_SETTINGS, newStates, type State } from './state.js'
import { type Call, type Scene, type Step, type Subject, wakes } from './step.js'
import { firstScript } from './writes.js'

/** With such a note, a restore says that it gives an earlier state than the requested one. */
const EARLIER_STATE = /the history ends at|may lack its last writes/

/**
 * The rules for all calls that put data under a name. A database that exists keeps its settings, and a replacement clears its expiry.
 * @param sources the states that a free name may get
 */
const install = ({ name, state }: Subject, replace: boolean, sources: readonly State[]) => ({
  target: name,
  installs: true,
  text: `${replace ? 'over' : 'into'} ${name}`,
  refusals: [
    state?.settings.read_only && 'DATABASE_READ_ONLY',
    state?.settings.protected && replace && 'DATABASE_PROTECTED',
    isFilled(state) && !replace && 'CONFLICT',
  ],
  after: sources.map((source) =>
    state === undefined ? source : { ...source, settings: { ...state.settings, ...(replace && { expires_at: null }) } },
  ),
})

const wantsReplace = ({ chance }: Scene, { state }: Subject): boolean => chance.happens(isFilled(state) ? 0.9 : 0.15)

/** Imports SQL text. */
export const importFile: Step['plan'] = (scene) => {
  const [script, replace] = [firstScript(scene.stamp), wantsReplace(scene, scene)]
  return {
    ...install(scene, replace, newStates(script)),
    send: ({ client }) =>
      client.databases.import(scene.name, new Blob([`${script.join(';\n')};`]), { replace, wake: wakes(scene) }),
  }
}

/** Branches the present state. */
export const branch: Step['plan'] = ({ name, state, other, chance, stamp }) => {
  if (!isFilled(state) || (isFilled(other.state) && chance.happens(0.9))) return undefined
  const expiresAt = chance.happens(0.5) ? farFuture() : undefined
  const own = other.state?.settings ?? { ...NO_SETTINGS, max_size: state.settings.max_size }
  const settings = {
    ...own,
    max_size: own.max_size ?? state.settings.max_size,
    expires_at: expiresAt ?? own.expires_at,
    labels: { ...own.labels, branch_of: name },
  }
  const call = install(other, false, [])
  return {
    ...call,
    refusals: [...call.refusals, own.protected && 'DATABASE_PROTECTED'],
    after: [{ ...state, settings }],
    send: ({ db }) => db.branch(other.name, { expiresAt, wake: wakes({ stamp }) }),
  }
}

/** Replaces another database with the present state. Without force, that never drops a write. The nodes also refuse what they cannot compare. */
export const promote: Step['plan'] = ({ state, other, chance }) => {
  if (!isFilled(state) || other.state === undefined) return undefined
  const force = chance.happens(0.7)
  const dropsWrites = other.state.script.some((sql, at) => sql !== state.script[at])
  const call = install(other, true, [state])
  return {
    ...call,
    text: `${call.text}${force ? ' by force' : ''}`,
    refusals: [...call.refusals, !force && dropsWrites && 'CONFLICT'],
    excuses: force ? [] : ['CONFLICT'],
    send: ({ db }) => db.promote(other.name, { force }),
  }
}

/** Restores a backup by its time. */
export const restore: Step['plan'] = (scene) => {
  if (scene.backups.length === 0) return undefined
  const { at, state } = pick(scene.chance, scene.backups)
  return restoreOf(scene, [state], at)
}

/** Restores a moment, often the last one. The settings are those of an image, and the nodes choose when they make one. */
export const rewind: Step['plan'] = (scene) => {
  const { past, chance } = scene
  if (past.length === 0) return undefined
  const { at, state, clusterId } = pick(chance, chance.happens(0.75) ? past.slice(-1) : past)
  const life = past.filter((moment) => moment.clusterId === clusterId)
  const sources = life.map((moment) => ({ ...state, settings: moment.state.settings }))
  if (!isFilled(state)) return undefined
  return { ...restoreOf(scene, sources, at), excuses: ['BACKUP_NOT_FOUND', 'HISTORY_GAP'] }
}

/** Restores the last state of a deleted database. */
export const undelete: Step['plan'] = (scene) => {
  const last = scene.past.at(-1)?.state
  return scene.state === undefined && isFilled(last) ? restoreOf(scene, [last]) : undefined
}

const restoreOf = (scene: Scene, sources: readonly State[], at?: Date): Call => {
  const target = pick(scene.chance, [scene, scene.other])
  const replace = wantsReplace(scene, target)
  const inherited = ({ labels, ...settings }: Settings): Settings => {
    const { branch_of: _, ...withoutLineage } = labels
    return {
      ...settings,
      expires_at: null,
      labels: target === scene ? labels : { ...withoutLineage, restored_from: scene.name },
    }
  }
  // A target that never had a setting gets those of the backup.
  const inherits = !target.wasConfigured && (!replace || target === scene)
  const from = (states: readonly State[]) => {
    const restored = states.map((state) => ({ ...state, settings: inherited(state.settings) }))
    const planned = install(target, replace, restored)
    return inherits ? { ...planned, after: restored } : planned
  }
  const call = from(sources)
  return {
    ...call,
    text: `at ${at?.toISOString() ?? 'its end'} ${call.text}`,
    send: async ({ client }) => {
      const { notes } = await client.backups.restore(scene.name, { as: target.name, replace, at, wake: wakes(scene) })
      if (!EARLIER_STATE.test(String(notes))) return
      const earlier = scene.past.filter((moment) => at === undefined || moment.at <= at)
      const states = earlier.flatMap(({ state }) => sources.map(({ settings }) => ({ ...state, settings })))
      call.after.push(...from(states).after)
    },
  }
}
