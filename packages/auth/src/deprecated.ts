import { LruMap as BaseLruMap } from '@dbcluster/base/portable'

/** @deprecated Not part of authentication. Use the package `lru-cache`. */
export interface LruMap<V> {
  get(key: string): V | undefined
  set(key: string, value: V): void
  delete(key: string): void
}

/** @deprecated Not part of authentication. Use the package `lru-cache`. */
export const LruMap: new <V>(entriesMax: number) => LruMap<V> = BaseLruMap
