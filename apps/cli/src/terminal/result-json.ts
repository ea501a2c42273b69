/** A result of the SDK as JSON. The SDK has each field under two names, and `--json` prints only that of the HTTP API. */
export const resultJson = (result: unknown, indent?: number): string => JSON.stringify(result, withoutCamelCase, indent)

const withoutCamelCase = (field: string, value: unknown): unknown => {
  if (field === 'labels' || typeof value !== 'object' || value === null || Array.isArray(value)) return value
  const added = Object.keys(value).flatMap((name) => (name.includes('_') ? camelCase(name) : []))
  return Object.fromEntries(Object.entries(value).filter(([name]) => !added.includes(name)))
}

const camelCase = (name: string): string => name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase())
