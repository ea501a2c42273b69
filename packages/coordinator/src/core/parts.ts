import type { CoreContext } from './context.js'
import { Creations } from './database/creation/creations.js'
import { Deletions } from './database/creation/deletion.js'
import { Endings } from './database/creation/endings.js'
import { FirstWakes } from './database/creation/first-wakes.js'
import { Tombstones } from './database/creation/tombstones.js'
import { Expiries } from './database/expiries.js'
import { Operating } from './database/operating.js'
import { Settings } from './database/settings.js'
import type { Memory } from './events.js'
import { UnusedLogs } from './logs/unused-logs.js'
import { Balancer } from './moves/balancer.js'
import { Moves } from './moves/moves.js'
import { Leases } from './network/consensus/leases.js'
import { Voting } from './network/consensus/voting.js'
import { Health } from './network/health.js'
import { Clones } from './network/roster/clones.js'
import { Founding } from './network/roster/founding.js'
import { Levels } from './network/roster/levels.js'
import { Membership } from './network/roster/membership.js'
import { RosterChanges } from './network/roster/roster-changes.js'
import { SetBack } from './network/roster/set-back.js'
import { Sync } from './network/sync.js'
import { Places } from './places/places.js'
import { Readiness } from './readiness.js'
import { Replicas } from './reconcile/replicas.js'
import { RepairQueue } from './repair/repair-queue.js'
import { declineReason } from './replica/decline-reason.js'
import { keepOrLose } from './replica/outdated.js'

/** Builds the parts of a core. A part gets the earlier ones that it uses, and calls later ones only through a callback. */
export const createParts = (context: CoreContext, memory: Memory) => {
  const health = new Health(context)
  const levels: Levels = new Levels(context, () => {
    membership.onServing()
    replicas.onStarted()
    moves.onStarted()
    expiries.onStarted()
    sync.onSynced()
  })
  const leases = new Leases(context)
  const firstWakes = new FirstWakes(context)
  const creations = new Creations(context, { health, leases, firstWakes })
  const tombstones = new Tombstones(context)
  const deletions = new Deletions(context, tombstones)
  const endings = new Endings(context, deletions, tombstones)
  const operating = new Operating(context)
  const settings = new Settings(context, { endings, creations })
  const expiries = new Expiries(context, { settings, endings })
  const setBack: SetBack = new SetBack(context, memory.counts, {
    clones: new Clones(context),
    hasAwakeReplicas: () => replicas.count('up') > 0,
    onMayStartChanged: () => replicas.onChange(),
    onAccepted: (newer) => {
      for (const { saved } of replicas.inPhase('up', 'asleep'))
        replicas.update(saved, (pass) => keepOrLose(pass, newer))
    },
  })
  const sync: Sync = new Sync(context, { levels, setBack, onSynced: () => replicas.onSynced() })
  const rosterChanges: RosterChanges = new RosterChanges(context, memory.rosterVote, (next) => membership.adopt(next))
  const founding: Founding = new Founding(context, memory.draft, (roster) => {
    levels.onFounded()
    membership.adopt(roster)
  })
  const membership = new Membership(context, memory.wasRemoved, { levels, sync, rosterChanges, founding, health })
  const places: Places = new Places(context, (about, apply) => replicas.update(about, apply))
  const replicas = new Replicas(context, memory.replicas, { places, health, sync, leases, creations })
  const moves = new Moves(context, { replicas, health })
  const balancer = new Balancer(context, { replicas, health, sync, moves })
  const repairs = new RepairQueue(context, { replicas, health })
  const unusedLogs = new UnusedLogs(context, { replicas, health, sync, endings })
  const voting = new Voting(context, {
    leases,
    needsLog: (record) => unusedLogs.isNeeded(record),
    mayBeReplaced: (name) => creations.awaitsOutcome(name, ({ established }) => established),
    declineReason: (request) => declineReason({ context, replicas, leases }, request),
  })
  // When something is due, the parts act in this order.
  return {
    rosterChanges,
    levels,
    founding,
    membership,
    creations,
    firstWakes,
    endings,
    deletions,
    tombstones,
    replicas,
    places,
    leases,
    setBack,
    sync,
    health,
    operating,
    settings,
    expiries,
    unusedLogs,
    voting,
    moves,
    balancer,
    repairs,
    readiness: new Readiness(context, { health, replicas, sync }),
  }
}

export type Parts = ReturnType<typeof createParts>
