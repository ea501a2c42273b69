/** Finds additions to the packages whose surface may not grow. Each public name is a promise to all later releases. */
import { parseRecord } from './notation.mjs'

/** The packages that people use one by one. The others are published only because these and the apps need them. */
export const OPEN_PACKAGES = ['client', 'coordinator', 'gateway', 'metadata', 'ports', 'protocol', 'rqlite']

/** The new entries, exports and members of exported types in the other packages, as `{ file, path }`. */
export const findGrowth = (beforeTexts, afterTexts) => {
  const [before, after] = [parseRecord(beforeTexts), parseRecord(afterTexts)]
  return [...after.modules]
    .filter(([entry, { file }]) => entry.startsWith('@dbcluster/') && !OPEN_PACKAGES.includes(file))
    .flatMap(([entry, module]) => {
      const { file } = module
      if (!before.modules.has(entry)) return [{ file, path: entry }]
      const known = namesOf(before.modules.get(entry), before)
      return [...namesOf(module, after)].filter((path) => !known.has(path)).map((path) => ({ file, path }))
    })
}

const namesOf = ({ values, types }, record) =>
  new Set(
    [...values, ...types].flatMap(([name, type]) => [name, ...membersOf(type, record).map((one) => `${name}.${one}`)]),
  )

/** An alias of an open package's type grows with that type. */
const membersOf = (type, record) => {
  const declared = record.types.get(type.name)
  if (declared === undefined) return [...(type.members?.keys() ?? [])]
  return OPEN_PACKAGES.includes(declared.file) ? [] : membersOf(declared.type, record)
}
