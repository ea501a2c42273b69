import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import type { Exports, Pointer } from './c-api.js'

const PAGE_BYTES = 64 * 1024
/** The most is enough for the caches of all open files. */
const MEMORY = { firstBytes: 16 * 1024 ** 2, mostBytes: 1024 ** 3 } as const
const NOT_IMPLEMENTED = 52
const STATUS_MEMORY_USED = 0
/** The builds have this much stack, and do not check it. Their variables lie right below. */
const STACK_BYTES = 512 * 1024
const UNUSED_STACK = Buffer.alloc(32 * 1024)

/** The types of a function's parameters: `i` has 32 bits, and `j` has 64. The result has 32, unless a `v` at the end says that there is none. */
type Signature = `i${string}`

/** Reads have the version of SQLite of reader processes, and views have that of rqlited. A program may have a copy beside it. */
const BUILDS = {
  reads: { copy: 'sqlite3-reads.wasm', from: 'sqlite-wasm-reads' },
  views: { copy: 'sqlite3.wasm', from: '@sqlite.org/sqlite-wasm' },
} as const

/** Compiles a build of SQLite. */
export const loadModule = (use: keyof typeof BUILDS): WebAssembly.Module => {
  const { copy, from } = BUILDS[use]
  const beside = new URL(copy, import.meta.url)
  const path = existsSync(beside) ? beside : createRequire(import.meta.url).resolve(`${from}/sqlite3.wasm`)
  return new WebAssembly.Module(readFileSync(path))
}

/**
 * One instance of SQLite's build, without its library for JavaScript. That library starts asynchronously and takes 50 ms. An instance
 * alone takes a millisecond, so a read can replace a broken one. It has a clock, and no other access to the system.
 */
export class SqliteInstance {
  readonly c: Exports
  /** Takes the pointer that a C function returns through an argument. */
  readonly out: Pointer
  /** What SQLite has needed and not got. `hasCalledSystem` is for the caller to reset. */
  readonly lacks = { hasCalledSystem: false, isOutOfMemory: false }
  readonly #memory = new WebAssembly.Memory({
    initial: MEMORY.firstBytes / PAGE_BYTES,
    maximum: MEMORY.mostBytes / PAGE_BYTES,
  })
  readonly #stackEnd: Pointer
  #heap: Buffer = Buffer.alloc(0)

  constructor(module: WebAssembly.Module) {
    this.c = new WebAssembly.Instance(module, importsOf(module, this.#memory, this.lacks)).exports as unknown as Exports
    this.c.__wasm_call_ctors()
    this.out = this.allocate(8)
    this.#stackEnd = this.c.emscripten_stack_get_current() - STACK_BYTES
  }

  /** The whole memory. It is valid until the next call of SQLite, which may grow it. */
  get heap(): Buffer {
    if (this.#heap.length === 0) this.#heap = Buffer.from(this.#memory.buffer)
    return this.#heap
  }

  /** Whether a deeply nested statement has reached the end of the stack. Nothing in the memory can be trusted then. */
  get hasOverflowed(): boolean {
    return UNUSED_STACK.compare(this.heap, this.#stackEnd, this.#stackEnd + UNUSED_STACK.length) !== 0
  }

  /** The bytes that SQLite has allocated. */
  get usedBytes(): number {
    this.c.sqlite3_status(STATUS_MEMORY_USED, this.out, this.out + 4, 0)
    return this.pointerAt(this.out)
  }

  /** @throws RangeError if the memory cannot grow */
  allocate(bytes: number): Pointer {
    const address = this.c.sqlite3_malloc(bytes)
    if (address === 0) throw new RangeError('out of memory')
    return address
  }

  pointerAt(address: Pointer): Pointer {
    return this.heap.readUInt32LE(address)
  }

  textAt(address: Pointer): string {
    return this.heap.toString('utf8', address, this.heap.indexOf(0, address))
  }

  /** Copies a value into the memory for the time of `use`, with a zero behind it. */
  withCopy<T>(value: string | Uint8Array, use: (address: Pointer, bytes: number) => T): T {
    const bytes = Buffer.byteLength(value)
    const address = this.allocate(bytes + 1)
    try {
      if (typeof value === 'string') this.heap.write(value, address, bytes)
      else this.heap.set(value, address)
      this.heap[address + bytes] = 0
      return use(address, bytes)
    } finally {
      this.c.sqlite3_free(address)
    }
  }

  /** Gives a function an address that SQLite can call. */
  addressOf(signature: Signature, f: (...values: never[]) => unknown): Pointer {
    const { exports } = new WebAssembly.Instance(new WebAssembly.Module(reexporter(signature)), { e: { f } })
    return this.c.__indirect_function_table.grow(1, exports.f)
  }

  /** Allocates a struct of C with these members of 32 bits, in their order. */
  structOf(members: Readonly<Record<string, number>>): Pointer {
    const values = Object.values(members)
    const struct = this.allocate(4 * values.length)
    for (const [at, value] of values.entries()) this.heap.writeUInt32LE(value, struct + 4 * at)
    return struct
  }
}

const importsOf = (
  module: WebAssembly.Module,
  memory: WebAssembly.Memory,
  lacks: SqliteInstance['lacks'],
): WebAssembly.Imports => {
  const given: WebAssembly.ModuleImports = {
    memory,
    emscripten_date_now: Date.now,
    // rqlited's time zone is UTC. A reader process may have another one. SQLite uses these members of `struct tm`.
    _localtime_js: (seconds: bigint, tm: Pointer) => {
      lacks.hasCalledSystem = true
      const time = new Date(1_000 * Number(seconds))
      const day = [time.getUTCDate(), time.getUTCMonth(), time.getUTCFullYear() - 1900]
      new Int32Array(memory.buffer, tm).set([time.getUTCSeconds(), time.getUTCMinutes(), time.getUTCHours(), ...day])
    },
    emscripten_resize_heap: (wantedBytes: number) => {
      try {
        // Each growth makes V8 collect the garbage of the whole heap, so the size doubles. Untouched pages take no memory.
        const { byteLength } = memory.buffer
        const bytes = Math.max(wantedBytes, Math.min(2 * byteLength, MEMORY.mostBytes))
        memory.grow(Math.ceil((bytes - byteLength) / PAGE_BYTES))
        return 1
      } catch {
        lacks.isOutOfMemory = true
        return 0
      }
    },
  }
  // The C library takes a negative number from a system call for an error, and a positive one from WASI.
  const refuse = (code: number) => (): number => {
    lacks.hasCalledSystem = true
    return code
  }
  const imports: WebAssembly.Imports = {}
  for (const { module: from, name } of WebAssembly.Module.imports(module)) {
    imports[from] ??= {}
    imports[from][name] = given[name] ?? refuse(from === 'env' ? -NOT_IMPLEMENTED : NOT_IMPLEMENTED)
  }
  return imports
}

/** A module that imports `e.f` and exports it as `f` (https://webassembly.github.io/spec/core/binary/modules.html). */
const reexporter = (signature: Signature): Uint8Array<ArrayBuffer> => {
  const [I32, I64, FUNCTION, E, F] = [0x7f, 0x7e, 0x60, 0x65, 0x66]
  const parameters = [...signature.replace('v', '')].map((kind) => (kind === 'j' ? I64 : I32))
  const type = [1, FUNCTION, parameters.length, ...parameters, ...(signature.endsWith('v') ? [0] : [1, I32])]
  const section = (id: number, content: readonly number[]): number[] => [id, content.length, ...content]
  const [types, imports, exports] = [section(1, type), section(2, [1, 1, E, 1, F, 0, 0]), section(7, [1, 1, F, 0, 0])]
  return Uint8Array.of(...Buffer.from('\0asm\x01\0\0\0'), ...types, ...imports, ...exports)
}
