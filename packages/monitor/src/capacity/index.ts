export { answerCapacity, type CapacityComponents } from './answer.js'
export { AverageSizes } from './average-sizes.js'
export { calculateCapacity } from './calculate.js'
export { recent } from './recent.js'
export type {
  CapacityFacts,
  CapacityReport,
  CapacitySettings,
  MemoryUse,
  PlacedDatabase,
  ProcessesUse,
} from './report.js'
export { DailyPeak, DiskTrend, memoryUseOf, ProcessorTrend, type ProcessSample } from './trends.js'
