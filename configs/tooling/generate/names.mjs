/** The names of a field in HTTP and in the SDK. */

export const camelCase = (name) => name.replaceAll(/_(.)/g, (_, letter) => letter.toUpperCase())

export const httpNameOf = ({ name, tags }) => tags.http ?? name.replaceAll(/[A-Z]/g, '_$&').toLowerCase()

/** The option of the SDK for an input field; undefined if it has none. */
export const optionOf = (field) => {
  const { option, unlisted } = field.tags
  if (option !== undefined) return option === 'none' ? undefined : option
  return field.isOptional && !unlisted ? camelCase(httpNameOf(field)) : undefined
}

/** The fields of an object that the HTTP API documents. */
export const listedFields = ({ fields, tags: { listed } }) =>
  fields.filter(({ name, tags }) => !tags.unlisted && (listed?.split(' ').includes(name) ?? true))
