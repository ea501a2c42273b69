import { erase } from './erasure.js'
import { branch, importFile, promote, promoteEarlier, restore, restoreEarlier, rewind, undelete } from './installs.js'
import { backUp, configure, create, remove, sleep } from './lifecycle.js'
import { signUp } from './sign-up.js'
import type { Step } from './step.js'
import { alter, batch, execute, fill, interact, keyed, migrate, transaction } from './writes.js'

const table = <Name extends string>(rows: Record<Name, Step<NoInfer<Name>>>): Readonly<Record<string, Step>> => rows

/** All that the model does. A feature joins with one row, and then meets every other step and every fault. */
// biome-ignore format: a table
export const STEPS = table({
  create:      { weight: 9, plan: create,      next: ['import', 'import', 'configure', 'fill'] },
  signUp:      { weight: 4, plan: signUp,      next: ['execute', 'import', 'delete', 'signUp', 'earlier'] },
  configure:   { weight: 5, plan: configure,   next: ['import', 'delete', 'sleep', 'branch', 'execute'] },
  sleep:       { weight: 8, plan: sleep,       next: ['backup'] },
  backup:      { weight: 1, plan: backUp,      next: ['interact'] },
  delete:      { weight: 5, plan: remove,      next: ['create', 'create', 'signUp', 'undelete', 'erase'] },
  erase:       { weight: 1, plan: erase,       next: ['create', 'import', 'signUp'] },

  fill:        { weight: 2, plan: fill },
  execute:     { weight: 4, plan: execute },
  alter:       { weight: 2, plan: alter },
  batch:       { weight: 3, plan: batch },
  transaction: { weight: 3, plan: transaction },
  keyed:       { weight: 3, plan: keyed,       next: ['branch', 'import', 'migrate'] },
  interact:    { weight: 1, plan: interact,    next: ['rewind'] },
  migrate:     { weight: 2, plan: migrate },

  import:      { weight: 1, plan: importFile },
  restore:     { weight: 2, plan: restore,     next: ['execute', 'migrate', 'interact'] },
  rewind:      { weight: 1, plan: rewind,      next: ['execute', 'batch', 'delete'] },
  earlier:     { weight: 2, plan: restoreEarlier },
  oldBranch:   { weight: 2, plan: promoteEarlier },
  undelete:    { weight: 1, plan: undelete },
  branch:      { weight: 6, plan: branch,      next: ['transaction', 'promote', 'delete'] },
  promote:     { weight: 2, plan: promote,     next: ['execute', 'rewind'] },
})
