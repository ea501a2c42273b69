export { serve } from './serve.js'
export { ServingInNode, type ServingInNodeComponents } from './serving-in-node.js'
export { ServingProcesses, type ServingProcessesComponents, type ServingProcessesInit } from './serving-processes.js'
