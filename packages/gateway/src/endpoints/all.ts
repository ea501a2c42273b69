import { createEndpoint } from './create.js'
import { databaseEndpoints } from './databases.js'
import type { Endpoint } from './endpoint.js'
import { historyEndpoints } from './history.js'
import { jobsEndpoint } from './jobs.js'
import { keyEndpoints } from './keys.js'
import { monitorEndpoints } from './monitor.js'
import { settingsEndpoints } from './settings.js'
import { statementEndpoints } from './statements.js'
import { transferEndpoints } from './transfers.js'
import { watchEndpoint } from './watch.js'

/** Every endpoint of the API. */
export const ENDPOINTS: readonly Endpoint[] = [
  ...statementEndpoints,
  createEndpoint,
  watchEndpoint,
  ...databaseEndpoints,
  ...settingsEndpoints,
  ...monitorEndpoints,
  ...keyEndpoints,
  ...transferEndpoints,
  ...historyEndpoints,
  jobsEndpoint,
]
