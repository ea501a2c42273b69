import type { Duplex } from 'node:stream'
import { Channel, streamPort, type Watched } from '@dbcluster/base'
import type { CopyMethods, CopyParentMethods } from './messages.js'
import { PrivateCopy } from './private-copy.js'

/** Holds private copies of databases, and runs the parent's statements on them. */
export const serveCopies = (stream: Duplex, watched: Watched): void => {
  const copies = new Map<number, PrivateCopy>()
  const parent = new Channel<CopyParentMethods, CopyMethods>(streamPort(stream), {
    take: async ({ copy, path, foreignKeys }) => {
      copies.set(copy, await PrivateCopy.take(path, copy, foreignKeys))
      return true
    },
    try: ({ copy, statements }) => watched(() => copies.get(copy)?.try(statements)),
    drop: (copy) => {
      copies.get(copy)?.close()
      copies.delete(copy)
    },
  })
  parent.notify('ready', undefined)
}
