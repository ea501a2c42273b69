import type { Settings } from '@dbcluster/protocol'
import { pick } from '../chance.js'
import { farFuture } from './lifecycle.js'
import { isFilled, NO_SETTINGS, newStates, type State } from './state.js'
import { type Call, isOfOther, type Scene, type Source, type Step, type Subject, wakes } from './step.js'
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

/**
 * Adds the rules for data from another life of the target's name. It replaces only an empty database that no sign-up has made, and
 * ends that life. The model knows only the direct source of a copy, so the nodes may find more.
 */
const fromLife = <C extends ReturnType<typeof install>>(call: C, from: Subject, life: number, target: Subject) => {
  const source: Source = { name: from.name, life }
  const isItself = from.name === target.name
  const direct = isItself ? source : life === from.life && !from.source?.isTemplate ? from.source : undefined
  const ofTarget = target.state !== undefined && direct?.name === target.name ? direct.life : undefined
  const isOther = ofTarget !== undefined && isOfOther(target, ofTarget)
  // The nodes know only the generation that a life has resumed, and forget it at a replacement.
  const isResumed = ofTarget !== undefined && target.resumed?.includes(ofTarget) === true
  const mayBeOther = isResumed || (!isItself && target.isReused === true && direct?.name !== target.name)
  const isOwned = isFilled(target.state) || target.isSignUp === true
  return {
    ...call,
    source,
    refusals: [...call.refusals, isOther && isOwned && 'CONFLICT'],
    // An empty database that the nodes cannot read in time counts as filled.
    excuses: mayBeOther || isOther ? ['CONFLICT'] : [],
    endsLife: isOther ? 'must' : mayBeOther && !isOwned ? 'may' : undefined,
  } as const
}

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
export const branch: Step['plan'] = (scene) => {
  const { name, state, other, chance, stamp } = scene
  if (!isFilled(state) || (isFilled(other.state) && chance.happens(0.9))) return undefined
  const expiresAt = chance.happens(0.5) ? farFuture() : undefined
  const own = other.state?.settings ?? { ...NO_SETTINGS, max_size: state.settings.max_size }
  const settings = {
    ...own,
    max_size: own.max_size ?? state.settings.max_size,
    expires_at: expiresAt ?? own.expires_at,
    labels: { ...own.labels, branch_of: name },
  }
  const call = fromLife(install(other, false, []), scene, scene.life, other)
  return {
    ...call,
    refusals: [...call.refusals, own.protected && 'DATABASE_PROTECTED'],
    after: [{ ...state, settings }],
    send: ({ db }) => db.branch(other.name, { expiresAt, wake: wakes({ stamp }) }),
  }
}

/** Replaces another database with the present state. Without force, that never drops a write. The nodes also refuse what they cannot compare. */
export const promote: Step['plan'] = (scene) => {
  const { state, other, chance } = scene
  if (!isFilled(state) || other.state === undefined) return undefined
  const force = chance.happens(0.7)
  const dropsWrites = other.state.script.some((sql, at) => sql !== state.script[at])
  const call = fromLife(install(other, true, [state]), scene, scene.life, other)
  return {
    ...call,
    text: `${call.text}${force ? ' by force' : ''}`,
    refusals: [...call.refusals, !force && dropsWrites && 'CONFLICT'],
    excuses: force ? call.excuses : ['CONFLICT'],
    send: ({ db }) => db.promote(other.name, { force }),
  }
}

/** Restores a backup by its time. */
export const restore: Step['plan'] = (scene) => {
  if (scene.backups.length === 0) return undefined
  const { at, state, life } = pick(scene.chance, scene.backups)
  return restoreOf(scene, [state], { at, life })
}

/** Restores a moment, often the last one. The settings are those of an image, and the nodes choose when they make one. */
export const rewind: Step['plan'] = (scene) => {
  const { past, chance } = scene
  if (past.length === 0) return undefined
  const { at, state, life, clusterId } = pick(chance, chance.happens(0.75) ? past.slice(-1) : past)
  const same = past.filter((moment) => moment.clusterId === clusterId)
  const sources = same.map((moment) => ({ ...state, settings: moment.state.settings }))
  if (!isFilled(state)) return undefined
  const call = restoreOf(scene, sources, { at, life })
  return { ...call, excuses: [...(call.excuses ?? []), 'BACKUP_NOT_FOUND', 'HISTORY_GAP'] }
}

/** Tries to put the data of an earlier owner in the place of the present one's. The step succeeds if the nodes refuse that. */
export const restoreEarlier: Step['plan'] = (scene) => {
  const { name, state, past, isSignUp } = scene
  const { at } = past.findLast((moment) => isOfOther(scene, moment.life) && isFilled(moment.state)) ?? {}
  if (at === undefined || state === undefined || !(isFilled(state) || isSignUp)) return undefined
  return {
    excuses: ['BACKUP_NOT_FOUND', 'HISTORY_GAP', 'DATABASE_PROTECTED', 'DATABASE_READ_ONLY'],
    send: ({ client }) => refusedAsEarlier(name, client.backups.restore(name, { at, replace: true })),
  }
}

/** The same with a copy of the earlier owner's database, and a forced promotion. */
export const promoteEarlier: Step['plan'] = ({ state, source, other }) => {
  const isEarlier =
    state !== undefined && source?.name === other.name && !source.isTemplate && isOfOther(other, source.life)
  if (!isEarlier || other.state === undefined || !(isFilled(other.state) || other.isSignUp)) return undefined
  return {
    target: other.name,
    excuses: ['DATABASE_PROTECTED', 'DATABASE_READ_ONLY'],
    send: ({ db }) => refusedAsEarlier(other.name, db.promote(other.name, { force: true })),
  }
}

const refusedAsEarlier = (name: string, job: Promise<unknown>): Promise<void> =>
  job.then(
    () => Promise.reject(new Error(`${name} has got the data of an earlier owner`)),
    (error: Error) => (/earlier database named/.test(error.message) ? undefined : Promise.reject(error)),
  )

/** Restores the last state of a deleted database. */
export const undelete: Step['plan'] = (scene) => {
  const last = scene.past.at(-1)?.state
  return scene.state === undefined && isFilled(last) ? restoreOf(scene, [last], { life: scene.life }) : undefined
}

const restoreOf = (scene: Scene, sources: readonly State[], { at, life }: { at?: Date; life: number }): Call => {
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
  const call = fromLife(from(sources), scene, life, target)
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
