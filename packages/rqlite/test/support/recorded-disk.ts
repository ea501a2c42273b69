/*
 * Records what a directory looks like after each operation of this process, and what its syncs have made durable. It promises no
 * order between two files or two directories, so it is less forgiving than ext4.
 * It replaces functions of `node:fs`. So a test must import it first, and all that uses the file system with `import()`.
 */
import type { FileHandle } from 'node:fs/promises'
import { join } from 'node:path'

const fs = process.getBuiltinModule('node:fs')
const BLOCK_BYTES = 4_096

/** The content of a file, or the inodes of a directory by name. */
type Version = Buffer | ReadonlyMap<string, number>

/** For each inode, its durable version first, and then those that it has had since. */
type Versions = ReadonlyMap<number, readonly Version[]>

/** The disk after one operation. */
export interface Moment<Note> {
  readonly step: string
  /** What the test knew at that time. */
  readonly note: Note
  /** Writes what a failure leaves. @param choose picks one of so many versions: 0 is the durable one, the last one the present */
  restore(to: string, choose: (count: number) => number): void
}

interface Recording {
  onStep(step: string): void
  /** @returns what to call when the sync has ended */
  onSync(descriptor: number): () => void
}

let recording: Recording | undefined
const undo: (() => void)[] = []

type Call = (this: FileHandle, ...parameters: unknown[]) => unknown

const wrap = (
  owner: object,
  name: string,
  around: (call: () => unknown, self: FileHandle, first: unknown) => unknown,
): void => {
  const original = Reflect.get(owner, name) as Call
  const wrapped: Call = function (...parameters) {
    return around(() => original.apply(this, parameters), this, parameters[0])
  }
  Reflect.set(owner, name, wrapped)
  undo.push(() => Reflect.set(owner, name, original))
}

const stepAfter = (owner: object, names: string): void => {
  for (const name of names.split(' '))
    wrap(owner, name, (call, _self, first) => {
      const [result, step] = [call(), () => recording?.onStep(`${name} ${typeof first === 'string' ? first : ''}`)]
      if (name.endsWith('Sync')) step()
      return name.endsWith('Sync') ? result : (result as Promise<unknown>).finally(step)
    })
}

const probe = await fs.promises.open('.')
const handles: object = Object.getPrototypeOf(probe)
await probe.close()
stepAfter(fs, 'openSync writeSync writeFileSync ftruncateSync rmSync mkdirSync')
stepAfter(fs.promises, 'open writeFile rename unlink link copyFile truncate mkdir rm')
stepAfter(handles, 'write')
wrap(handles, 'sync', (call, { fd }) => {
  const ended = recording?.onSync(fd)
  return (call() as Promise<void>).then(ended)
})
const { fsync } = fs
Reflect.set(fs, 'fsync', (descriptor: number, done: (error: Error | null) => void) => {
  const ended = recording?.onSync(descriptor)
  fsync(descriptor, (error) => {
    ended?.()
    done(error)
  })
})
undo.push(() => Reflect.set(fs, 'fsync', fsync))

/** Gives `node:fs` its functions back. */
export const endRecordings = (): void => {
  for (const one of undo.splice(0)) one()
}

/** Runs work on a directory, all of which counts as durable at first. @returns each moment at which the disk has changed */
export const record = async <Note>(
  top: string,
  noteNow: () => Note,
  work: () => Promise<void>,
): Promise<readonly Moment<Note>[]> => {
  const [versions, moments] = [new Map<number, readonly Version[]>(), [] as Moment<Note>[]]
  // An open file keeps its inode from being used again.
  const descriptors: number[] = []
  let hasChanged = false
  const scan = (path: string): number => {
    const found = fs.statSync(path)
    if (!versions.has(found.ino)) descriptors.push(fs.openSync(path, 'r'))
    const now = found.isDirectory()
      ? new Map(fs.readdirSync(path).map((name) => [name, scan(join(path, name))]))
      : fs.readFileSync(path)
    const before =
      versions.get(found.ino) ?? (moments.length === 0 ? [] : [found.isDirectory() ? new Map() : Buffer.alloc(0)])
    const isSame = before.length > 0 && textOf(before.at(-1) as Version) === textOf(now)
    versions.set(found.ino, isSame ? before : [...before, now])
    hasChanged ||= !isSame
    return found.ino
  }
  const onStep = (step: string): void => {
    recording = undefined
    try {
      const root = scan(top)
      const copy = new Map(versions)
      if (hasChanged)
        moments.push({
          step: step.replace(top, ''),
          note: noteNow(),
          restore: (to, choose) => restore(copy, root, to, { choose, made: new Map() }),
        })
      hasChanged = false
    } catch (error) {
      // Another operation is in progress, and its end is the next step.
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
    } finally {
      recording = own
    }
  }
  const onSync = (descriptor: number) => {
    onStep('before a sync')
    const { ino } = fs.fstatSync(descriptor)
    const synced = versions.get(ino)?.at(-1)
    return (): void => {
      const all = versions.get(ino) ?? []
      const at = all.indexOf(synced as Version)
      if (at > 0) versions.set(ino, all.slice(at))
      hasChanged ||= at > 0
      onStep(`sync ${fs.readlinkSync(`/proc/self/fd/${descriptor}`)}`)
    }
  }
  const own: Recording = { onStep, onSync }
  try {
    onStep('the beginning')
    await work()
    hasChanged = true
    onStep('the end')
    return moments
  } finally {
    recording = undefined
    for (const descriptor of descriptors) fs.closeSync(descriptor)
  }
}

const textOf = (version: Version): string =>
  Buffer.isBuffer(version) ? version.toString('latin1') : JSON.stringify([...version])

const restore = (
  versions: Versions,
  inode: number,
  to: string,
  how: { readonly choose: (count: number) => number; readonly made: Map<number, string> },
): void => {
  const all = versions.get(inode) ?? []
  const pick = (): Version => all[how.choose(all.length)] as Version
  const [version, first] = [pick(), how.made.get(inode)]
  if (!Buffer.isBuffer(version)) {
    fs.mkdirSync(to)
    for (const [name, child] of version) restore(versions, child, join(to, name), how)
  } else if (first === undefined) {
    const content = Buffer.alloc(version.length)
    for (let at = 0; at < content.length; at += BLOCK_BYTES)
      (pick() as Buffer).subarray(at, at + BLOCK_BYTES).copy(content, at)
    fs.writeFileSync(to, content)
    how.made.set(inode, to)
  } else fs.linkSync(first, to)
}
