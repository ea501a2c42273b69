import type { RqliteStatement } from '@dbcluster/rqlite'

/*
 * A note is an SQL comment that a node adds to an entry of the Raft log. It records who sent each write, and where that write is in the entry.
 * Notes are stored on disk, so later releases must be able to read this format. A new format must change the number in the prefix `dbcluster1`.
 */

/** The history shows at most this many characters of a statement. */
export const SHOWN_SQL_MAX_CHARS = 4_000
/** How many characters of original SQL one {@link Note} may store. If a statement does not fit, the history shows its rewritten SQL. */
const TEXTS_MAX_CHARS = 64 * 1024

/** Matches the PRAGMAs that may carry a note as an SQL comment. Only the node sends these PRAGMAs, so a note never alters a client's SQL or the stored schema. */
const CARRIER = 'PRAGMA (?:application_id=\\d+|foreign_keys=(?:ON|OFF))'
const WITHOUT_NOTE = new RegExp(`^${CARRIER}$`)
const WITH_NOTE = new RegExp(`^${CARRIER} /\\*dbcluster1 ([\\w-]+)\\*/$`)

/** The position and the origin of one write statement in a request to rqlited. */
export interface NotedWrite {
  /** A request to rqlited is a list of SQL texts. This is the index of the text that contains the write. Several writes can share a text. */
  readonly at: number
  /** The offset at which the write starts in the SQL text that `at` selects. */
  readonly before: number
  /** The number of characters after the write in its SQL text. */
  readonly after: number
  readonly caller: string
  /** The original SQL, if the node rewrote it. At most {@link SHOWN_SQL_MAX_CHARS} + 1 characters: the extra one signals that the text is cut. */
  readonly written: string | undefined
  /** How many arguments the caller sent. Any further ones were appended by the rewrite. -1 if the rewrite renumbered or removed arguments. */
  readonly argumentCount: number
}

/** Metadata that a node attaches to a write request as an SQL comment. The history uses it to show who wrote what. */
export interface Note {
  /** The id under which the node remembers the outcome of the request. */
  readonly id: string
  /** Whether several requests share this transaction. If the transaction fails, the node sends their statements again, one by one. */
  readonly isGroup: boolean
  readonly writes: readonly NotedWrite[]
}

/**
 * Run-length encoding of {@link NotedWrite}s that differ only in `at`. Example: writes at 2, 4 and 6 have `count` 3 and `step` 2.
 * `caller` and `text` are indexes into the arrays `callers` and `texts` of {@link Stored}. `text` is -1 if no original SQL is stored.
 */
type Run = [count: number, step: number, before: number, after: number, caller: number, text: number, args: number]
type Stored = [id: string, isGroup: 0 | 1, callers: string[], texts: string[], runs: Run[]]

/**
 * Appends a note to a request's last statement, as an SQL comment.
 * @returns undefined if the last statement is a client's own SQL. Adding a comment could change what such a statement stores or returns
 */
export const withNote = (
  statements: readonly RqliteStatement[],
  note: Note,
): readonly RqliteStatement[] | undefined => {
  const last = statements.at(-1)?.sql ?? ''
  if (!WITHOUT_NOTE.test(last)) return undefined
  // base64url ensures that nothing in the note can end the SQL comment.
  const text = Buffer.from(JSON.stringify(pack(note))).toString('base64url')
  return [...statements.slice(0, -1), { sql: `${last} /*dbcluster1 ${text}*/` }]
}

/** Parses the {@link Note} in a request's last statement. Returns undefined if the note is missing or unreadable. */
export const noteIn = (statements: readonly { readonly sql: string }[]): Note | undefined =>
  readNote(statements.at(-1)?.sql, (stored) => unpack(stored, statements))

/** Reads only the id of the {@link Note} in a request's last statement. */
export const noteIdIn = (sql: string | undefined): string | undefined => readNote(sql, ([id]) => id)

const readNote = <T>(sql: string | undefined, read: (stored: Stored) => T): T | undefined => {
  const text = WITH_NOTE.exec(sql ?? '')?.[1]
  if (text === undefined) return undefined
  try {
    return read(JSON.parse(Buffer.from(text, 'base64url').toString()) as Stored)
  } catch {
    return undefined
  }
}

const pack = ({ id, isGroup, writes }: Note): Stored => {
  const callers = new Map<string, number>()
  const texts = new Map<string, number>()
  const runs: Run[] = []
  let chars = 0
  let previousAt = 0
  for (const { at, before, after, caller, written, argumentCount } of writes) {
    if (!callers.has(caller)) callers.set(caller, callers.size)
    if (written !== undefined && !texts.has(written) && chars + written.length <= TEXTS_MAX_CHARS) {
      texts.set(written, texts.size)
      chars += written.length
    }
    const text = written === undefined ? -1 : (texts.get(written) ?? -1)
    const run: Run = [1, at - previousAt, before, after, callers.get(caller) ?? 0, text, argumentCount]
    const last = runs.at(-1)
    if (last?.every((value, field) => field === 0 || value === run[field])) last[0] += 1
    else runs.push(run)
    previousAt = at
  }
  return [id, isGroup ? 1 : 0, [...callers.keys()], [...texts.keys()], runs]
}

/** Decodes a stored note. @throws Error if the note is malformed, or refers to a statement that the request does not have */
const unpack = ([id, isGroup, callers, texts, runs]: Stored, statements: readonly unknown[]): Note => {
  if (![id, ...callers, ...texts].every((text) => typeof text === 'string')) throw new TypeError('not a text')
  const writes: NotedWrite[] = []
  let at = 0
  for (const [count, step, before, after, callerAt, text, argumentCount] of runs) {
    for (let made = 0; made < count; made += 1) {
      at += step
      const caller = callers[callerAt]
      // Reject a run of several writes with a `step` of 0, because all those writes would be at the same position.
      const isRepeated = step === 0 && made > 0
      if (caller === undefined || statements[at] === undefined || isRepeated) throw new RangeError('no such place')
      writes.push({ at, before, after, caller, written: texts[text], argumentCount })
    }
  }
  return { id, isGroup: isGroup === 1, writes }
}
