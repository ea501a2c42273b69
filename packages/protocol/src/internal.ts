// Names that only dbcluster's own packages use. Any release may change them.
export { OLDEST_LEVEL } from './levels.js'
export { levelFor } from './operations.js'
