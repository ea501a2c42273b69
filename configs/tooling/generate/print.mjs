/** Writes values as JavaScript, so that a change of one field is a change of few lines. */

const LINE_MAX_CHARS = 200

/** Source text that {@link print} leaves as it is. */
export class Code {
  constructor(text) {
    this.text = text
  }
}

export const indent = (text) => text.replaceAll(/^(?=.)/gm, '  ')

/** A value as source text, without the properties that are undefined. */
export const print = (value) => {
  if (value instanceof Code) return value.text
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  if (Array.isArray(value)) return `[${value.map(print).join(', ')}]`
  const members = Object.entries(value)
    .filter(([, member]) => member !== undefined)
    .map(([name, member]) => `${/^\w+$/.test(name) ? name : JSON.stringify(name)}: ${print(member)}`)
  const line = members.length === 0 ? '{}' : `{ ${members.join(', ')} }`
  return line.length <= LINE_MAX_CHARS ? line : `{\n${indent(members.join(',\n'))},\n}`
}

/** An object with a property for each operation or field. */
export const byName = (list, describe) => Object.fromEntries(list.map((one) => [one.name, describe(one)]))
