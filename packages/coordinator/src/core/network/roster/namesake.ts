import type { CoreContext } from '../../context.js'

/** A member that has the name of a node that asks for admission. */
export interface Namesake {
  readonly peerId: string
  /** Whether the member has `discovery.founders`, so that an empty node of its name replaces it. */
  readonly isReplaceable: boolean
}

/**
 * The member that keeps a node out, because it has the node's name. Without `discovery.founders`, several members may have one name.
 * A founder counts as replaceable by its name, because its store may be lost before it could announce that.
 */
export const namesakeOf = ({ members, table, founders }: CoreContext, newcomer: string): Namesake | undefined => {
  const name = table.node(newcomer)?.info.value.name
  if (name === undefined) return undefined
  for (const { peerId } of members) {
    const info = table.node(peerId)?.info.value
    if (peerId === newcomer || info?.name !== name) continue
    const isReplaceable = info.replaceable === true || founders.includes(name)
    if (isReplaceable || founders.length > 0) return { peerId, isReplaceable }
  }
  return undefined
}
