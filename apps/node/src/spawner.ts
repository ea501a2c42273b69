import { serveSpawner } from '@dbcluster/rqlite'
import { isDataDirectoryLocked } from '@dbcluster/runtime'
import { ignoreHangUp } from './ignore-hang-up.js'

ignoreHangUp()

const [, , dataDir = ''] = process.argv

/** The program that starts rqlited processes for a node, which runs it. */
serveSpawner(process, { end: () => process.exit(0), isNodeThere: () => isDataDirectoryLocked(dataDir) })
