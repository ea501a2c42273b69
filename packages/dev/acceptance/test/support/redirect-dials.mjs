/** Loaded into a node with `--import`: its connections to some ports of this machine go to the test's proxies. */
import { Socket } from 'node:net'

/** The port of each proxy, by the port behind it. */
const proxies = JSON.parse(process.env.DBCLUSTER_TEST_PROXIES ?? '{}')
const { connect } = Socket.prototype

Socket.prototype.connect = function (...args) {
  // `net.connect` passes its arguments in one array.
  const [options] = Array.isArray(args[0]) ? args[0] : args
  const port = proxies[options?.port]
  if (port !== undefined) options.port = port
  return connect.apply(this, args)
}
