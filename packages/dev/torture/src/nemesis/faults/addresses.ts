import { eventually } from '@dbcluster/testkit'
import type { Member } from '../../cluster/member.js'
import { type Fault, withNamespaces } from '../fault.js'
import type { Field } from '../field.js'
import { allServe, canCorrectAddresses, PATIENCE } from '../settle.js'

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
    await stop([member], inOrder)
    await move(field, [member])
  },
}

/** All nodes are stopped or killed at once, and come back at other addresses. No replica knows where the others are. */
export const moveAll: Fault = {
  name: 'move-all',
  refusal: withNamespaces,
  strike: async (field, begin) => {
    const inOrder = field.random.chance(0.5)
    await allServe(field)
    await eventually('most replicas have their voters on disk', () => canCorrectAddresses(field), PATIENCE)
    begin(inOrder ? 'SIGTERM' : 'SIGKILL')
    await stop(field.members, inOrder)
    if (await canCorrectAddresses(field)) return move(field, field.members)
    field.note('the nodes keep their addresses: the voters of a database changed just before they stopped')
    await field.start(field.members)
  },
}

const stop = (members: readonly Member[], inOrder: boolean): Promise<unknown> =>
  Promise.all(members.map((member) => (inOrder ? member.node.kill('SIGTERM') : member.powerCut())))

/** Follows "Give nodes other addresses" in docs/operations.md. Clients and gateways find the nodes again by their DNS names. */
const move = async (field: Field, moving: readonly Member[]): Promise<void> => {
  for (const { host } of moving) await field.cluster.machine.move(host)
  for (const member of moving) member.readdress(field.members.filter((other) => other !== member))
  await field.start(moving)
  await allServe(field)
}
