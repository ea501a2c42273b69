/**
 * Finds what a program written against one record cannot do with another. TypeScript's assignability does not answer
 * that: it accepts the loss of an optional field, and refuses a new error code.
 *
 * A type is `given` to the product by programs, or `taken` from it. What is given may accept more, and what is taken
 * may promise more. A type that goes both ways counts as taken: programs pass on what they got.
 */
import { parseRecord } from './notation.mjs'

const OPPOSITE = { given: 'taken', taken: 'given' }

/** The incompatible changes from one record to the next, as `{ file, path, what }`. */
export const compareRecords = (beforeTexts, afterTexts) => {
  const [before, after] = [parseRecord(beforeTexts), parseRecord(afterTexts)]
  const comparison = new Comparison({ before, after })
  for (const [entry, module] of before.modules) {
    const { file } = module
    const now = after.modules.get(entry)
    if (now === undefined) comparison.fault({ file, path: entry }, 'is gone')
    for (const kind of now === undefined ? [] : ['types', 'values']) {
      for (const [path, type] of module[kind]) {
        if (now[kind].has(path))
          comparison.compare(type, now[kind].get(path), { file, path, way: 'taken', isRoot: true })
        else comparison.fault({ file, path }, 'is gone')
      }
    }
  }
  return [...comparison.faults.values()]
}

/** The way of each named type, found from the values that are exported. */
const findWays = ({ modules, types }) => {
  const ways = new Map()
  const waiting = { given: [], taken: [] }
  const visit = (type, way) => {
    if (types.has(type.name)) waiting[way].push(type.name)
    for (const part of type.union ?? type.args ?? []) visit(part, way)
    for (const member of type.members?.values() ?? []) visit(member.type, way)
    for (const { parameters, result } of [...(type.calls ?? []), ...(type.constructors ?? [])]) {
      for (const parameter of parameters) visit(parameter.type, OPPOSITE[way])
      visit(result, way)
    }
  }
  for (const { values } of modules.values()) for (const type of values.values()) visit(type, 'taken')
  while (waiting.taken.length + waiting.given.length > 0) {
    const way = waiting.taken.length > 0 ? 'taken' : 'given'
    const name = waiting[way].shift()
    if (ways.get(name) === 'taken' || ways.get(name) === way) continue
    ways.set(name, way)
    visit(types.get(name).type, way)
  }
  // No function mentions these, so their names have to say it.
  for (const name of types.keys())
    if (!ways.has(name)) ways.set(name, /(Init|Options|Components)$/.test(name) ? 'given' : 'taken')
  return ways
}

class Comparison {
  faults = new Map()
  #seen = new Map()

  /** A trial looks at one type alone, and not at the named types in it. */
  constructor({ before, after, ways = findWays(before) }, isTrial = false) {
    Object.assign(this, { before, after, ways, isTrial })
  }

  fault({ file, path }, what) {
    // The routes are the members of `routes`, and so on. One fault for each path is enough.
    const name = path.startsWith(`${file}.`) ? path.slice(file.length + 1) : path
    if (!this.faults.has(`${file} ${name}`)) this.faults.set(`${file} ${name}`, { file, path: name, what })
  }

  compare(old, now, place) {
    const declared = this.before.types.get(old.name)
    let at = { ...place, isRoot: false }
    if (declared !== undefined) {
      if (this.isTrial) return old.name === now.name ? undefined : this.fault(at, 'has another name')
      const way = this.ways.get(old.name)
      for (const [index, one] of old.args.entries()) if (now.args?.[index]) this.compare(one, now.args[index], at)
      // A change of a named type is reported once, under its name.
      if (place.isRoot) at = { ...at, way }
      else if (stem(now.name) === stem(old.name)) at = { file: declared.file, path: stem(old.name), way }
      else if (way === 'taken' && declared.type.members && !now.union) at = { ...at, way }
      const seen = this.#seen.get(old.name) ?? new Set()
      const target = this.after.types.get(now.name) ?? now
      if (seen.has(target)) return
      this.#seen.set(old.name, seen.add(target))
    }
    const [olds, nows] = [choices(old, this.before), choices(now, this.after)]
    const isOpen = (all) => all.some(({ atom }) => atom === 'any' || atom === 'unknown' || atom === 'void')
    if ([...olds, ...nows].some(({ atom }) => atom === 'any') || isOpen(at.way === 'given' ? nows : olds)) return
    const matched = new Set()
    for (const one of olds) {
      const match = this.#match(one, nows, { isAlone: olds.length === 1, way: at.way })
      const [field, value] = olds.length > 1 ? (this.#tags(one, this.before)[0] ?? []) : []
      const inner =
        field === undefined || one.name ? at : { ...at, path: `${at.path}[${field}=${value.replaceAll('"', '')}]` }
      if (match === undefined) {
        const isNarrowed = at.way === 'taken' && !isLiteral(one) && field === undefined && olds.length > 1
        const isCovered = nows.some((other) => (at.way === 'given' ? covers(other, one) : covers(one, other)))
        if (!isNarrowed && !isCovered)
          this.fault(inner, field ? 'is gone' : `is no longer ${show(resolve(one, this.before))}`)
      } else if (olds.length === 1 && nows.length === 1) {
        this.#compareSingle(resolve(one, this.before), resolve(match, this.after), inner)
      } else this.compare(one, match, inner)
      matched.add(match)
    }
    if (at.way === 'given') return
    // A new code or variant is an addition. A new kind of value, such as `undefined`, breaks the code that reads it.
    for (const one of nows.filter((other) => !matched.has(other))) {
      const isKnown = olds.some((other) => kindOf(other, this.before) === kindOf(one, this.after))
      if (!isKnown && (olds.length > 1 || matched.size > 0))
        this.fault(at, `may now be ${show(resolve(one, this.after))}`)
    }
  }

  #compareSingle(old, now, at) {
    for (const [index, one] of old.args?.entries() ?? []) if (now.args?.[index]) this.compare(one, now.args[index], at)
    if (!old.members || !now.members) return
    for (const { name } of old.bases)
      if (!now.bases.some((base) => base.name === name)) this.fault(at, `is no longer ${name}`)
    for (const [name, member] of old.members) {
      const inner = { ...at, path: `${at.path}.${name}` }
      const other = now.members.get(name) ?? (at.way === 'given' ? now.members.get('*') : undefined)
      if (other === undefined) this.fault(inner, 'is gone')
      else this.#compareSlots(member, other, inner)
    }
    for (const [name, { isOptional }] of at.way === 'given' ? now.members : []) {
      if (!isOptional && !old.members.has(name))
        this.fault({ ...at, path: `${at.path}.${name}` }, 'is new and required')
    }
    for (const kind of ['calls', 'constructors']) {
      for (const [index, call] of old[kind].entries()) {
        const other = now[kind][index] ?? now[kind].at(-1)
        if (other === undefined) this.fault(at, 'can no longer be called')
        else this.#compareCalls(call, other, at)
      }
    }
  }

  #compareSlots(old, now, at) {
    if (old.isOptional !== now.isOptional && now.isOptional === (at.way === 'taken')) {
      if (!choices(old.type, this.before).some(({ atom }) => atom === 'undefined') || !now.isOptional) {
        this.fault(at, now.isOptional ? 'may now be absent' : 'is now required')
      }
    }
    const orAbsent = now.isOptional && !old.isOptional && at.way === 'given'
    this.compare(old.type, orAbsent ? { union: [now.type, { atom: 'undefined' }] } : now.type, at)
  }

  #compareCalls(old, now, at) {
    const inner = ({ name }) => ({ ...at, path: `${at.path}(${name})`, way: OPPOSITE[at.way] })
    for (const [index, parameter] of old.parameters.entries()) {
      if (index < now.parameters.length) this.#compareSlots(parameter, now.parameters[index], inner(parameter))
      else this.fault(inner(parameter), 'is gone')
    }
    for (const parameter of at.way === 'taken' ? now.parameters.slice(old.parameters.length) : []) {
      if (!parameter.isOptional) this.fault(inner(parameter), 'is new and required')
    }
    this.compare(old.result, now.result, { ...at, path: `${at.path}()` })
  }

  /** The choice that takes the place of an earlier one. Objects are known by a tag such as `op: "query"`, or by their members. */
  #match(one, nows, { isAlone, way }) {
    const old = resolve(one, this.before)
    const others = nows.map((choice) => ({ choice, now: resolve(choice, this.after) }))
    if (old.atom) return others.find(({ now }) => now.atom === old.atom)?.choice
    if (old.name) {
      const equal = others.find(({ now }) => now.text === old.text)
      if (equal) return equal.choice
      const isSame = ({ name }) => name?.replace(/^Readonly/, '') === old.name.replace(/^Readonly/, '')
      // The record does not know the members of another library's type. It trusts an interface that replaces one.
      const standIn = way === 'given' && !old.args.length ? others.find(({ now }) => now.members) : undefined
      return (others.find(({ now }) => isSame(now) || now.bases?.some(isSame)) ?? standIn)?.choice
    }
    const tags = isAlone && nows.length === 1 ? [] : this.#tags(one, this.before).slice(0, 1)
    const hasTag = ({ members }, [field, value]) =>
      members.has(field) && choices(members.get(field).type, this.after).some(({ atom }) => atom === value)
    const candidates = others.filter(({ now }) => now.members && tags.every((tag) => hasTag(now, tag)))
    if (candidates.length < 2) return candidates[0]?.choice
    const faultsWith = ({ now }) => {
      const trial = new Comparison(this, true)
      trial.#compareSingle(old, now, { path: '', way })
      return trial.faults.size + now.members.size / 1_000
    }
    const faults = candidates.map(faultsWith)
    return candidates[faults.indexOf(Math.min(...faults))].choice
  }

  #tags(type, record) {
    return [...(resolve(type, record).members ?? [])]
      .filter(([, member]) => !member.isOptional && isLiteral(member.type))
      .map(([name, member]) => [name, member.type.atom])
  }
}

/** A name without the number that distinguishes it from another type's. */
const stem = (name) => name?.replace(/_\d+$/, '')

const resolve = (type, record) =>
  record.types.has(type.name) ? resolve(record.types.get(type.name).type, record) : type

/** The members of a union, or else the type itself. */
const choices = (type, record) => {
  const { union, atom } = resolve(type, record)
  if (atom === 'never') return []
  if (union === undefined) return [atom === undefined ? type : { atom }]
  return union.flatMap((one) => choices(one, record))
}

const isLiteral = ({ atom = '' }) => /^("|-?\d|true$|false$)/.test(atom)

const kindOf = (type, record) => {
  const { atom, name } = resolve(type, record)
  return isLiteral({ atom }) ? typeof JSON.parse(atom) : (atom ?? name ?? 'object')
}

const covers = (wide, narrow) => isLiteral(narrow) && typeof JSON.parse(narrow.atom) === wide.atom

const show = ({ atom, name, calls }) => atom ?? stem(name) ?? (calls.length > 0 ? 'a function' : 'an object')
