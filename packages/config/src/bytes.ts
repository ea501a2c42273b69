import { parseBytes } from '@dbcluster/protocol'

/** Bytes of a size that the schema has let through. */
export const toBytes = (value: string | number): number =>
  typeof value === 'number' ? value : (parseBytes(value) ?? 0)
