import { checkAppName, checkDatabaseName, NODE_NAME_PATTERN, parseBytes, parseDuration } from '@dbcluster/protocol'
import { isHost, isListenMultiaddr, isPlaceholderPeer, parseHostPort, toPeerMultiaddr } from '../addresses.js'
import { parseFounder } from '../founders.js'

/** A shape of texts that a schema names in `format`. */
export interface TextFormat {
  readonly expected: string
  readonly matches: (text: string) => boolean
}

const passes =
  (check: (text: unknown) => string) =>
  (text: string): boolean => {
    try {
      return check(text) === text
    } catch {
      return false
    }
  }

const NODE_NAME = new RegExp(NODE_NAME_PATTERN)

const isOrigin = (text: string): boolean => {
  if (text === '*') return true
  return URL.canParse(text) && /^https?:$/.test(new URL(text).protocol) && new URL(text).origin === text
}

const isHttpUrl = (text: string): boolean => URL.canParse(text) && /^https?:$/.test(new URL(text).protocol)

/** Every format that the schemas use. */
export const TEXT_FORMATS: Readonly<Record<string, TextFormat>> = {
  'go-duration': {
    expected: 'a duration such as 500ms, 60s or 1m30s',
    matches: (text) => parseDuration(text) !== undefined,
  },
  'byte-size': { expected: 'a size such as 512KiB or 1MiB', matches: (text) => parseBytes(text) !== undefined },
  'listen-multiaddr': {
    expected: 'a multiaddr to listen on, such as /ip4/0.0.0.0/tcp/4001',
    matches: isListenMultiaddr,
  },
  'peer-multiaddr': {
    expected: 'HOST[:PORT], or a multiaddr such as /ip4/192.0.2.1/tcp/4001/p2p/12D3KooW…',
    matches: (text) => isPlaceholderPeer(text) || toPeerMultiaddr(text) !== undefined,
  },
  founder: {
    expected:
      '[NAME=]HOST[:PORT], such as node1, node1.example.com:4001 or node1=192.0.2.1; an IP address needs a NAME',
    matches: (text) => parseFounder(text) !== undefined,
  },
  'hex-key': {
    expected: '64 hexadecimal digits, as `dbcluster keys secret` prints them',
    matches: (text) => /^[0-9a-f]{64}$/i.test(text.trim()),
  },
  'node-name': {
    expected: 'a name of at most 64 letters, digits, ".", "_" and "-", starting with a letter or digit',
    matches: (text) => NODE_NAME.test(text),
  },
  host: { expected: 'a host name or an IP address', matches: isHost },
  'host-port': {
    expected: 'host:port, such as 127.0.0.1:8080 or [::1]:8080',
    matches: (text) => parseHostPort(text) !== undefined,
  },
  origin: { expected: 'an origin such as https://app.example.com, or *', matches: isOrigin },
  'http-url': { expected: 'a URL such as https://host.example.com', matches: isHttpUrl },
  'key-prefix': {
    expected: 'folders such as backups/dbcluster, of letters, digits, ".", "_" and "-"',
    matches: (text) => /^[\w.-]+(\/[\w.-]+)*$/.test(text),
  },
  'app-name': {
    expected: 'an app name: lower-case letters, digits and "-", starting with a letter',
    matches: passes(checkAppName),
  },
  'database-name': {
    expected: 'a database name: lower-case letters, digits, "-" and "_", starting with a letter or digit',
    matches: passes(checkDatabaseName),
  },
}
