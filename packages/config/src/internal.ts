export { chooseRaftListenHost } from './raft-listen-host.js'
