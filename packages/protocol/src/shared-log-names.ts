/** The app of all shared logs. An app's name begins with a letter, so no app has ever had this one. */
export const SHARED_LOG_APP = '0log'

/** How the internal name of each shared log begins. */
export const SHARED_LOG_PREFIX = `${SHARED_LOG_APP}_`

/** How many voters a shared log may have. */
export const SHARED_LOG_SIZES: readonly number[] = [1, 3, 5]

/** Hex characters for each voter in a name. Two of 64 members share them with a chance of 1 in 10^11. */
const TAG_CHARS = 12

/** The names of shared logs, without anchors. */
export const SHARED_LOG_PATTERN = `${SHARED_LOG_PREFIX}(?:[0-9a-f]{${TAG_CHARS}}){1,${Math.max(...SHARED_LOG_SIZES)}}`
const NAME = new RegExp(`^${SHARED_LOG_PATTERN}$`)

/**
 * Level 7. The internal name of the log that the databases with these voters share. The name has a hash of each voter, so it also
 * shows which node lacks a replica. It is stored, and must never change.
 * @param voters peer ids in any order. A log exists only for {@link SHARED_LOG_SIZES} voters
 */
export const sharedLogName = (voters: readonly string[]): string =>
  SHARED_LOG_PREFIX + voters.map(tagOf).sort().join('')

/** Whether an internal name is that of a shared log. */
export const isSharedLog = (name: string): boolean => name.startsWith(SHARED_LOG_PREFIX) && NAME.test(name)

/** Whether a node is one of the voters that a shared log is named after. */
export const isVoterOfLog = (name: string, peerId: string): boolean =>
  isSharedLog(name) && name.slice(SHARED_LOG_PREFIX.length).match(TAGS)?.includes(tagOf(peerId)) === true

const TAGS = new RegExp(`.{${TAG_CHARS}}`, 'g')

/** The upper 24 bits of two hashes in the style of FNV-1a. This package also runs in browsers, which have no synchronous SHA-256. */
const tagOf = (peerId: string): string => half(peerId, 0x01000193) + half(peerId, 0x9e3779b1)

const half = (text: string, multiplier: number): string => {
  let hash = 0x811c9dc5
  for (let at = 0; at < text.length; at += 1) hash = Math.imul(hash ^ text.charCodeAt(at), multiplier)
  return (hash >>> 8).toString(16).padStart(TAG_CHARS / 2, '0')
}
