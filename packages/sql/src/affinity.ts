/** How a column or a CAST converts its values. */
export type Affinity = 'blob' | 'integer' | 'numeric' | 'real' | 'text'

/** The affinity of a declared type, or of the type of a CAST (https://sqlite.org/datatype3.html#determination_of_column_affinity). */
export const affinityOf = (type: string): Affinity => {
  if (/int/i.test(type)) return 'integer'
  if (/char|clob|text/i.test(type)) return 'text'
  if (/blob/i.test(type)) return 'blob'
  return /real|floa|doub/i.test(type) ? 'real' : 'numeric'
}
