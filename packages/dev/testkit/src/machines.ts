export { MACHINE_FAULTS, type MachineFault, strikeMachine, whyNoFault } from './machine/machine-faults.js'
export { mountOwnDisks, type OwnDisks, whyNoOwnDisks } from './machine/own-disks.js'
