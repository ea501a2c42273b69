export { LogTap } from '../metrics/log-tap.js'
export { createNodeMetrics, type NodeMetrics } from '../metrics/node-metrics.js'
export { serveMetrics } from '../metrics/serve-metrics.js'
export { createMonitor, type Monitor } from './monitor.js'
