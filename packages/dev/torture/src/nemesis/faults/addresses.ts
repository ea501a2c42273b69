import { eventually } from '@dbcluster/testkit'
import type { Member } from '../../cluster/member.js'
import { type Fault, withNamespaces } from '../fault.js'
import type { Field } from '../field.js'
import { allServe, PATIENCE, withVotersOnDisk } from '../settle.js'

/** A node with a replica is stopped or killed, and comes back at another address. */
export const moveNode: Fault = {
  name: 'move-node',
  refusal: withNamespaces,
  strike: async (field, begin) => {
    const database = field.random.pick(field.databases)
    const inOrder = field.random.chance(0.5)
    await allServe(field)
    const member = field.random.pick(await field.holdersOf(database))
    begin(`${member.name}, ${inOrder ? 'SIGTERM' : 'SIGKILL'}`)
    await move(field, [member], inOrder)
  },
}

/** All nodes are stopped or killed at once, and come back at other addresses. No replica knows where the others are. */
export const moveAll: Fault = {
  name: 'move-all',
  refusal: withNamespaces,
  strike: async (field, begin) => {
    const inOrder = field.random.chance(0.5)
    await allServe(field)
    for (const database of field.databases) {
      const mostHaveThem = async (): Promise<boolean> => (await withVotersOnDisk(field, database)).length >= 2
      await eventually(`most replicas of ${database} have their voters on disk`, mostHaveThem, PATIENCE)
    }
    begin(inOrder ? 'SIGTERM' : 'SIGKILL')
    await move(field, field.members, inOrder)
  },
}

/** Follows "Give nodes other addresses" in docs/operations.md. Clients and gateways find the nodes again by their DNS names. */
const move = async (field: Field, moving: readonly Member[], inOrder: boolean): Promise<void> => {
  await Promise.all(moving.map((member) => (inOrder ? member.node.kill('SIGTERM') : member.powerCut())))
  for (const { host } of moving) await field.cluster.machine.move(host)
  for (const member of moving) member.readdress(field.members.filter((other) => other !== member))
  await field.start(moving)
  await allServe(field)
}
