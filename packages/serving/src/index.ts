export { serve } from './serve.js'
export { ServingProcesses, type ServingProcessesComponents, type ServingProcessesInit } from './serving-processes.js'
