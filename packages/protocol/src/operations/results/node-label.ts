/**
 * A node in a text for people: its name, and enough of its peer id to tell two nodes of the same name apart, such as
 * `db3 (12D3Koo…1H4z)`. Without a name, the whole peer id.
 */
export const nodeLabel = (peerId: string, name: string | undefined): string =>
  name === undefined || name === '' ? peerId : `${name} (${peerId.slice(0, 7)}…${peerId.slice(-4)})`
