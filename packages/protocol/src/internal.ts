// Names that only dbcluster's own packages use. Any release may change them.

export { OLDEST_LEVEL, QUARANTINE_LEVEL, UPGRADE_ADVICE } from './levels.js'
export { levelFor } from './operations.js'
