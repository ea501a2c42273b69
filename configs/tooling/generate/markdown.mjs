/** Writes the parts of a page of the manual. */

export const code = (text) => `\`${text}\``

/** A heading, an optional paragraph, and a table. */
export const section = ({ heading, text, columns }, rows) => {
  const table = [rowOf(columns), `${'|---'.repeat(columns.length)}|`, ...rows.map(rowOf)].join('\n')
  return [`## ${heading}`, text, table].filter(Boolean).join('\n\n')
}

const rowOf = (cells) => `| ${cells.join(' | ')} |`
