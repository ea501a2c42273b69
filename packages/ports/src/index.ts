export { createPortAllocator, type PortAllocator } from './port-allocator.js'
export { createNetPortProbe } from './port-probe.js'
export { rangeSize } from './port-range.js'
