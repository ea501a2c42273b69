import type { ListFilters } from '@dbcluster/client'

/** Reads the search field: `KEY=VALUE` is a label, a word with `*` or `?` a pattern, and another word a part of the name. */
export const filtersIn = (text: string): ListFilters => {
  const words = text.split(/\s+/).filter((word) => word !== '')
  const labels = words.flatMap((word) => {
    const [, key, value = ''] = /^([^=]+)=(.*)$/.exec(word) ?? []
    return key === undefined ? [] : [[key, value] as const]
  })
  const name = words
    .filter((word) => !/^[^=]+=/.test(word))
    .join(' ')
    .toLowerCase()
  return {
    ...(labels.length > 0 && { labels: Object.fromEntries(labels) }),
    ...(name !== '' && (/[*?]/.test(name) ? { pattern: name } : { search: name })),
  }
}
