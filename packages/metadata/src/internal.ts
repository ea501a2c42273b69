// Names that only dbcluster's own packages use. Any release may change them.

export { type Damage, damageOf, toldState } from './damage.js'
export { originalOf, stampOf, templateIn, templateOf } from './schema-stamp.js'
export { stemsFromEarlier, templateGenerationOf, templatesOf } from './sources.js'
export { refusalIfUnreached } from './unreached.js'
export { type BranchPoint, branchPointsOf } from './upgrader.js'
