import { suggest } from '@dbcluster/base/portable'
import { parseDuration } from '@dbcluster/protocol'
import { parseHostPort } from './addresses.js'

/** A longer text is not a mistyped duration. */
const DURATION_MAX_CHARS = 80

/** The candidate that a name was probably meant to be: at most a third of its letters differ. */
export const nearest = (name: string, candidates: readonly string[]): string | undefined =>
  suggest(name, candidates, {
    editsMax: (candidate) => Math.max(1, Math.floor(Math.min(name.length, candidate.length) / 3)),
  })

const UNIT_NAMES: readonly (readonly [RegExp, string])[] = [
  [/milliseconds?|millis|msecs?/g, 'ms'],
  [/seconds?|secs?/g, 's'],
  [/minutes?|mins?/g, 'm'],
  [/hours?|hrs?/g, 'h'],
]

/** What a wrong duration was probably meant to be: `60` is 60s, `5 min` is 5m, `2d` is 48h. */
export const suggestDuration = (found: unknown): string | undefined => {
  if (typeof found === 'number') return Number.isInteger(found) && found > 0 ? `${found}s` : undefined
  if (typeof found !== 'string' || found.length > DURATION_MAX_CHARS) return undefined
  let text = found.toLowerCase().replaceAll(/[\s,_]/g, '')
  for (const [name, unit] of UNIT_NAMES) text = text.replaceAll(name, unit)
  text = text.replace(/^(\d+)(?:d|days?)$/, (_, days: string) => `${Number(days) * 24}h`)
  if (/^\d+$/.test(text) && text !== '0') text += 's'
  return text !== found && parseDuration(text) !== undefined ? text : undefined
}

/** The multiaddr that `host:port` was probably meant to be. */
export const suggestMultiaddr = (found: unknown): string | undefined => {
  if (typeof found !== 'string') return undefined
  const parts = parseHostPort(found.replace(/^tcp:\/\//, ''))
  if (parts === undefined) return undefined
  const family = parts.host.includes(':') ? 'ip6' : /^[\d.]+$/.test(parts.host) ? 'ip4' : 'dns'
  return `/${family}/${parts.host}/tcp/${parts.port}`
}
