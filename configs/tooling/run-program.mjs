/**
 * Runs a bundled program with V8's code cache, which saves parsing and compiling megabytes at each start. The build copies this
 * file beside the programs. Node.js 20 has such a cache only for scripts, so a bundle is a script that holds one function.
 *
 * The cache is optional: if it is missing, stale, damaged or cannot be written, the program starts without it.
 */
import fs from 'node:fs'
import { createRequire } from 'node:module'
import { userInfo } from 'node:os'
import { basename, join } from 'node:path'
import { cachedDataVersionTag } from 'node:v8'
import { Script } from 'node:vm'
import zlib from 'node:zlib'

/** A smaller program compiles faster than its cache loads. */
const SOURCE_MIN_BYTES = 100_000
/** Each program of each installation has one file for each version of Node.js. The oldest files go. */
const FILES_MAX = 40
/** Before V8's data: the checksum of the rest of the file, the checksum of the source, and the number of `require` calls. */
const HEAD_BYTES = 12
/** A program that has run so long has also compiled the code that serves requests. */
const WARM_AFTER_S = 20
/** Stands for the number of `require` calls in the cache of such a run. No start replaces that cache. */
const WARM = 0xffff_ffff

/** @param meta the `import.meta` that the program sees */
export const runProgram = async (bundle, meta) => {
  const filename = join(meta.dirname, bundle)
  const source = fs.readFileSync(filename)
  const cache = source.length < SOURCE_MIN_BYTES ? undefined : orNothing(() => cacheOf(filename, source))
  const known = cache && orNothing(() => read(cache))
  // The build escapes all characters outside ASCII.
  const script = new Script(source.toString('latin1'), { filename, cachedData: known?.data })
  const requiredBefore = known === undefined || script.cachedDataRejected ? -1 : known.required

  const require = createRequire(meta.url)
  let required = 0
  const counting = (name) => {
    required += 1
    return require(name)
  }
  await script.runInThisContext()(Object.assign(counting, require), meta)
  // V8 compiles a function at its first call. A run that has loaded more of the program gives a more complete cache.
  if (cache !== undefined && required > requiredBefore)
    orNothing(() => write(cache, script.createCachedData(), required))
  if (cache !== undefined && requiredBefore !== WARM) process.once('exit', () => orNothing(() => warmUp(cache, script)))
}

/** It runs at the exit, because it blocks the process for a moment. V8 drops unused code, so a later cache can also be less complete. */
const warmUp = (cache, script) => {
  if (process.uptime() < WARM_AFTER_S || cachedDataVersionTag() !== cache.tag) return
  const data = script.createCachedData()
  if (HEAD_BYTES + data.length > fs.statSync(cache.file).size) write(cache, data, WARM)
}

const orNothing = (attempt) => {
  try {
    return attempt()
  } catch {
    return undefined
  }
}

/** The cache is code. So it is used only where nobody but this user could have written it. */
const isPrivate = ({ uid, mode }) => uid === process.getuid() && (mode & 0o022) === 0

/** Not beside the program, which may be read-only. A user without a cache directory, such as a service, gets none. */
const cacheOf = (filename, source) => {
  const base = process.env.XDG_CACHE_HOME || join(userInfo().homedir, '.cache')
  if (fs.statSync(base).uid !== process.getuid()) return undefined
  const folder = join(base, 'dbcluster', 'code')
  // The tag stands for V8's version and flags, and the processor's features.
  const tag = cachedDataVersionTag()
  const name = [basename(filename).split('.')[0], zlib.crc32(filename), tag].join('-')
  return { tag, folder, file: join(folder, name), sourceSum: zlib.crc32(source) }
}

/** V8 checks neither its data nor more than the length of the source, and crashes on wrong data. */
const read = ({ file, sourceSum }) => {
  const descriptor = fs.openSync(file, 'r')
  try {
    if (!isPrivate(fs.fstatSync(descriptor))) return undefined
    const bytes = fs.readFileSync(descriptor)
    if (bytes.readUInt32LE(4) !== sourceSum || bytes.readUInt32LE(0) !== zlib.crc32(bytes.subarray(4))) return undefined
    return { required: bytes.readUInt32LE(8), data: bytes.subarray(HEAD_BYTES) }
  } finally {
    fs.closeSync(descriptor)
  }
}

const write = ({ folder, file, sourceSum }, data, required) => {
  const bytes = Buffer.concat([Buffer.alloc(HEAD_BYTES), data])
  bytes.writeUInt32LE(sourceSum, 4)
  bytes.writeUInt32LE(required, 8)
  bytes.writeUInt32LE(zlib.crc32(bytes.subarray(4)), 0)
  fs.mkdirSync(folder, { recursive: true, mode: 0o700 })
  const partial = `${file}.${process.pid}`
  try {
    fs.writeFileSync(partial, bytes, { flag: 'wx', mode: 0o600 })
    fs.renameSync(partial, file)
  } finally {
    fs.rmSync(partial, { force: true })
  }
  const files = fs.readdirSync(folder).map((name) => ({ name, atMs: fs.statSync(join(folder, name)).mtimeMs }))
  for (const { name } of files.sort((a, b) => b.atMs - a.atMs).slice(FILES_MAX)) fs.rmSync(join(folder, name))
}
