import type { CoreContext } from './context.js'
import { Creations } from './database/creation/creations.js'
import { Deletions } from './database/creation/deletion.js'
import { Operating } from './database/repair/operating.js'
import type { Memory } from './events.js'
import { Leases } from './network/consensus/leases.js'
import { Voting } from './network/consensus/voting.js'
import { Health } from './network/health.js'
import { Levels } from './network/roster/levels.js'
import { Membership } from './network/roster/membership.js'
import { RosterChanges } from './network/roster/roster-changes.js'
import { SetBack } from './network/roster/set-back.js'
import { Sync } from './network/sync.js'
import { Replicas } from './replica/replicas.js'

/** The parts of a core, in the order in which they act when something is due. Each has one job, and reaches the others through the context. */
export const createParts = (context: CoreContext, memory: Memory) => ({
  rosterChanges: new RosterChanges(context, memory.rosterVote),
  levels: new Levels(context, memory.level),
  membership: new Membership(context),
  creations: new Creations(context),
  deletions: new Deletions(context),
  replicas: new Replicas(context, memory.replicas),
  leases: new Leases(context),
  setBack: new SetBack(context, memory.counts),
  sync: new Sync(context),
  health: new Health(context),
  operating: new Operating(context),
  voting: new Voting(context),
})

export type Parts = ReturnType<typeof createParts>
