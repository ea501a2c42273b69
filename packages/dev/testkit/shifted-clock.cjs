/**
 * Preloaded into a node, and so into its serving processes: `Date` is ahead by the milliseconds in the file TEST_CLOCK_FILE. The file
 * may change while the process runs. Timers, the times of files, SQLite and rqlited keep the clock of the machine.
 */
const { readFileSync } = require('node:fs')

const READ_EVERY_MS = 20
const MachineDate = Date
const machineMs = Date.now
let skewMs = 0
let readAtMs = Number.NEGATIVE_INFINITY

const nowMs = () => {
  if (performance.now() - readAtMs >= READ_EVERY_MS) {
    readAtMs = performance.now()
    try {
      skewMs = Number(readFileSync(process.env.TEST_CLOCK_FILE, 'utf8'))
    } catch {
      // No shift was set, or the process is out of descriptors.
    }
  }
  return machineMs() + skewMs
}

MachineDate.now = nowMs
globalThis.Date = new Proxy(MachineDate, {
  construct: (target, args, kind) => Reflect.construct(target, args.length === 0 ? [nowMs()] : args, kind),
})
// Encoders find a value's type by its constructor.
MachineDate.prototype.constructor = globalThis.Date
