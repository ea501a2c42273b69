import type { SlotLimits } from '@dbcluster/admin'
import type { AuditAction, JobKind, TransferStatus } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import type { PurgeComponents } from './erasure/purge-nodes.js'
import type { InstallComponents } from './install/install.js'
import type { PastComponents } from './install/sources/past.js'
import type { PresentComponents } from './install/sources/present.js'
import type { UploadComponents } from './install/sources/upload.js'
import { backUp } from './kinds/back-up.js'
import { checkBackups } from './kinds/check-backups.js'
import { type EraseComponents, eraseDatabase } from './kinds/erase.js'
import { exportDatabase } from './kinds/export.js'
import { branch, importFile, promote, restore } from './kinds/installs.js'
import { purgeHistory } from './kinds/purge-history.js'
import type { JobOrder } from './work.js'

/** The node components that the jobs of all kinds need. */
export type JobComponents = InstallComponents &
  UploadComponents &
  PastComponents &
  PresentComponents &
  EraseComponents &
  PurgeComponents

/** One kind of job. */
export interface Kind<K extends JobKind> {
  readonly slots: SlotLimits
  readonly audit: AuditAction
  readonly firstPhase: TransferStatus['phase']
  /** Checks the request. Then it either starts the job here with `order.start`, or forwards the request to the node that can do the work. */
  begin(node: JobComponents, context: RequestContext, order: JobOrder<K>): Promise<TransferStatus>
}

const FILES: SlotLimits = { perNode: 16, perApp: 4, what: 'exports and imports' }
/** The limits for jobs that branch or create a database. The limits are high because users' test suites often make a small branch per worker. */
const BRANCHES: SlotLimits = { perNode: 64, perApp: 32, what: 'branches and sign-ups' }
/** The limits for erasures. They are high because an erasure mostly waits for other nodes. */
const ERASURES: SlotLimits = { perNode: 64, perApp: 32, what: 'erasures' }

/** All job kinds. If you add a row, also add its name to `JOB_KINDS`. */
// biome-ignore format: a table
export const KINDS: { readonly [K in JobKind]: Kind<K> } & { readonly create: Omit<Kind<never>, 'begin'> } = {
  // This row needs no `begin` function, because `sign-up.ts` starts its jobs.
  create:       { slots: BRANCHES, audit: 'createDatabase',  firstPhase: 'copying' },
  export:       { slots: FILES,    audit: 'exportDatabase',  firstPhase: 'copying',   begin: exportDatabase },
  import:       { slots: FILES,    audit: 'importDatabase',  firstPhase: 'receiving', begin: importFile },
  backup:       { slots: FILES,    audit: 'backUpDatabase',  firstPhase: 'copying',   begin: backUp },
  checkBackups: { slots: FILES,    audit: 'checkBackups',    firstPhase: 'checking',  begin: checkBackups },
  restore:      { slots: FILES,    audit: 'restoreDatabase', firstPhase: 'fetching',  begin: restore },
  branch:       { slots: BRANCHES, audit: 'branchDatabase',  firstPhase: 'copying',   begin: branch },
  promote:      { slots: FILES,    audit: 'promoteDatabase', firstPhase: 'copying',   begin: promote },
  purgeHistory: { slots: FILES,    audit: 'purgeHistory',    firstPhase: 'storing',   begin: purgeHistory },
  erase:        { slots: ERASURES, audit: 'eraseDatabase',   firstPhase: 'erasing',   begin: eraseDatabase },
}
