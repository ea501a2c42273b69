import type { BackupStore } from './backup-store.js'

/** Stores an entry that is in memory. */
export const writeBytes = (
  store: BackupStore,
  { key, bytes }: { readonly key: string; readonly bytes: Uint8Array },
  signal: AbortSignal,
): Promise<void> => {
  const content = async function* (): AsyncGenerator<Uint8Array> {
    yield bytes
  }
  return store.put(key, content(), signal)
}

/** @throws DbClusterError `BACKUP_NOT_FOUND`, `BACKUP_STORE_FAILED` */
export const readBytes = async (store: BackupStore, key: string, signal: AbortSignal): Promise<Buffer> => {
  const chunks: Uint8Array[] = []
  for await (const chunk of store.get(key, signal)) chunks.push(chunk)
  return Buffer.concat(chunks)
}

/** Stores a value as JSON that people can read. */
export const writeJson = (
  store: BackupStore,
  { key, value }: { readonly key: string; readonly value: unknown },
  signal: AbortSignal,
): Promise<void> => writeBytes(store, { key, bytes: Buffer.from(`${JSON.stringify(value, undefined, 2)}\n`) }, signal)

/** The value of an entry; undefined when it is not JSON. @throws DbClusterError `BACKUP_NOT_FOUND`, `BACKUP_STORE_FAILED` */
export const readJson = async (store: BackupStore, key: string, signal: AbortSignal): Promise<unknown> => {
  const bytes = await readBytes(store, key, signal)
  try {
    return JSON.parse(bytes.toString('utf8'))
  } catch {
    return undefined
  }
}
