import { resolveConfig } from '../../src/core/config.js'
import type { CoreContext } from '../../src/core/context.js'
import { CoordinatorCore } from '../../src/core/core.js'
import { EMPTY_MEMORY, memberOf } from './local-cluster.js'

/** What the parts of NodeA's core share, before anything has happened. */
export const contextOf = (): CoreContext =>
  new CoordinatorCore({
    config: resolveConfig({ rqliteMajor: 8 }),
    self: memberOf('NodeA'),
    host: 'h',
    memory: EMPTY_MEMORY,
  })
