export { RAW_FORMS } from '@dbcluster/gateway'
export { serve } from './serve.js'
export { ServingInNode } from './serving-in-node.js'
export { ServingProcesses, type ServingProcessesComponents, type ServingProcessesInit } from './serving-processes.js'
