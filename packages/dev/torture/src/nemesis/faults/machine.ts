import { setTimeout as pause } from 'node:timers/promises'
import {
  MACHINE_FAULTS,
  type MachineFault,
  strikeMachine,
  whyNoFault,
  whyNoOwnDisks,
} from '@dbcluster/testkit/machines'
import { Random } from '../../random.js'
import type { Fault } from '../fault.js'
import { allServe, replicasAgree } from '../settle.js'

const faultOf = (kind: MachineFault, reach: 'one' | 'all'): Fault => ({
  name: `${kind.name}-${reach}`,
  isOfMachine: true,
  refusal: async ({ members: [member] }) =>
    (kind.needs === 'disks' ? whyNoOwnDisks() : undefined) ?? (member && whyNoFault(kind, member)),
  strike: async (field, begin) => {
    const { random } = field
    const holders = await field.holdersOf(random.pick(field.databases))
    const victims = reach === 'all' ? field.members : [random.pick(holders.length > 0 ? holders : field.members)]
    const lastsMs = random.integer(3_000, 10_000)
    // The number of a fault's choices depends on timing, and must not change the choices of later faults.
    const own = new Random(random.integer(0, 2 ** 31))
    const course = { integer: (low: number, high: number) => own.integer(low, high), hold: () => pause(lastsMs) }
    begin(victims.map(({ name }) => name).join(', '))
    const outcomes = await Promise.allSettled(victims.map((member) => strikeMachine(kind, member, course)))
    for (const outcome of outcomes) if (outcome.status === 'rejected') field.problem(String(outcome.reason))
    for (const { name, node } of victims) if (!node.running) field.note(`${name} has ended, and starts again`)
    await field.start(field.members)
    await allServe(field)
    await replicasAgree(field)
  },
})

/** Each fault of a machine, on one node that has a replica and on all nodes at once. Every database has to come back by itself. */
export const FAULTS_OF_MACHINES: readonly Fault[] = MACHINE_FAULTS.flatMap((kind) => [
  faultOf(kind, 'one'),
  faultOf(kind, 'all'),
])
