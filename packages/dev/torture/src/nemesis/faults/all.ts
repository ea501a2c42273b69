import type { Fault } from '../fault.js'
import { moveAll, moveNode } from './addresses.js'
import { fillDisk } from './disk-full.js'
import { flippedBit } from './flipped-bit.js'
import { killGateway, killHost, killLeaderRqlited, killNode, killRqliteds, restartAll, stopNode } from './kills.js'
import { FAULTS_OF_MACHINES } from './machine.js'
import { cutInTwo, cutLeaderOff, cutOnePair, cutOneWay, unplug } from './partitions.js'
import { pauseHost, pauseLeaderRqlited, pauseNode } from './pauses.js'
import { stealPort } from './ports.js'
import { recoverDatabase } from './recovery.js'
import { replaceAsleep, replaceAwake } from './replace.js'
import { rollBackMachine } from './rollback.js'
import { shiftLoad } from './shift-load.js'
import { lull, sleepUnderLoad, wakeStorm } from './sleep.js'
import { wrongClock } from './wrong-clock.js'

/** The faults of a run that chooses none. One round has each once, in an order of its own. */
export const FAULTS: readonly Fault[] = [
  killLeaderRqlited,
  killRqliteds,
  killNode,
  killHost,
  stopNode,
  restartAll,
  killGateway,
  pauseLeaderRqlited,
  pauseNode,
  pauseHost,
  cutLeaderOff,
  cutInTwo,
  cutOneWay,
  cutOnePair,
  unplug,
  fillDisk,
  stealPort,
  sleepUnderLoad,
  lull,
  wakeStorm,
  shiftLoad,
  replaceAwake,
  replaceAsleep,
  moveNode,
  moveAll,
  rollBackMachine,
  recoverDatabase,
  flippedBit,
  wrongClock,
]

/** What `--faults` takes: the name of each kind, and of groups. */
export const FAULTS_BY_NAME: ReadonlyMap<string, readonly Fault[]> = new Map([
  ['all', [...FAULTS, ...FAULTS_OF_MACHINES]],
  ['machine', FAULTS_OF_MACHINES],
  ...[...FAULTS, ...FAULTS_OF_MACHINES].map((fault): [string, readonly Fault[]] => [fault.name, [fault]]),
])
