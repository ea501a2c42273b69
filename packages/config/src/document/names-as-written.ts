import { type Document, isScalar, isSeq, visit } from 'yaml'

/** Keeps the entries of each list `databases` as they are written. YAML would read the names `007`, `1e5` and `true` as other values. */
export const keepNamesAsWritten = (document: Document): void =>
  visit(document, {
    Pair(_, { key, value }) {
      if (!isScalar(key) || key.value !== 'databases' || !isSeq(value)) return
      for (const item of value.items) if (isScalar(item)) item.value = item.source ?? item.value
    },
  })
