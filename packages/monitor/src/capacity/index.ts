export { calculateCapacity } from './calculate.js'
export type { CapacityReport } from './report.js'
