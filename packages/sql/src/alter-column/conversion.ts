import { asciiLower, quoteIdentifier } from '../identifier.js'
import { parse } from '../syntax/parse.js'
import { affinityIn, columnIn, type StoredAffinity } from './column-change.js'

/*
 * A new affinity must not cost a value its digits. Versions of SQLite differ in the last bit that they read from a decimal text, and in
 * the digits that they write beyond the fifteenth. The tests here avoid both where they can, so that all replicas decide alike.
 */

/** How the values of a column get its affinity. */
export interface Conversion {
  /** A query for the values that would lose digits, as they are shown to the owner. Its column is `lost`. */
  readonly losses: string
  /** What to store in the column. */
  readonly value: string
}

/** Without it, SQLite computes a column of a subquery again wherever it stands. */
const ONCE = ' LIMIT -1 OFFSET 0'

/** The significant digits of a number's text, without zeros at either end. */
const digitsOf = (text: string): string =>
  `trim(replace(substr(${text},1,instr(lower(${text})||'e','e')-1),'.',''),'0+- '||char(9,10,11,12,13))`

const padded = (digits: string): string => `CAST(substr(${digits}||'000000000000000000',1,18)AS INTEGER)`

/** SQLite would write such a REAL with an exponent, and 15 digits. */
const isLongWhole = (real: string): string => `abs(${real})>=1e15 AND ${real}=CAST(${real} AS INTEGER)`

/** Integers of 15 digits and powers of ten up to 1e22 are exact REALs, so their product or quotient is the REAL of the text. */
const realsAsText = (values: string): string => {
  const texts = `SELECT v,printf('%.14e',abs(v))AS t FROM(${values})WHERE typeof(v)='real' AND v<>0 AND NOT(${isLongWhole('v')})${ONCE}`
  const parts = `SELECT v,t,${digitsOf('t')}AS d,substr(t,18)+1-length(${digitsOf('t')})AS e FROM(${texts})${ONCE}`
  const read = `CASE WHEN abs(e)>22 THEN CAST(t AS REAL)WHEN e<0 THEN d/CAST('1e'||-e AS REAL)ELSE d*CAST('1e'||e AS REAL)END`
  return `SELECT printf('%!.17g',v)AS lost FROM(${parts})WHERE ${read}<>abs(v)`
}

/** A REAL keeps any 15 digits. It keeps 16 or 17 if it is within about half a unit of the last one. */
const textsAsNumbers = (values: string, type: 'NUMERIC' | 'REAL'): string => {
  const numbers = `SELECT v,CAST(v AS ${type})AS n,${digitsOf('v')}AS d FROM(${values})WHERE typeof(v)='text' AND CAST(v AS NUMERIC)=+v${ONCE}`
  const isNear = `abs(${padded('d')}-${padded(digitsOf("printf('%!.17e',n)"))})<=iif(length(d)=16,51,5)`
  const isKept = `CASE WHEN d='' THEN 1 WHEN typeof(n)='integer' THEN d=trim(n,'0-')WHEN abs(n)NOT BETWEEN 1e-307 AND 1.79e308 THEN 0 WHEN length(d)<=15 THEN 1 ELSE length(d)<=17 AND ${isNear} END`
  return `SELECT quote(substr(v,1,100))AS lost FROM(${numbers})WHERE NOT ${isKept}`
}

const LOSSES: Readonly<Record<StoredAffinity, (values: string) => string>> = {
  blob: () => 'SELECT NULL AS lost WHERE 0',
  text: realsAsText,
  numeric: (values) => textsAsNumbers(values, 'NUMERIC'),
  real: (values) =>
    `SELECT v AS lost FROM(${values})WHERE typeof(v)='integer' AND v<>CAST(v AS REAL)UNION ALL ${textsAsNumbers(values, 'REAL')}`,
}

/** The conversion of a column to the type that it has in a CREATE TABLE. Its query may run before or after the table gets that text. */
export const conversionOf = (definition: string, name: string): Conversion => {
  const tree = parse(definition)
  const defined = columnIn(tree, asciiLower(name))
  const affinity = defined === undefined ? 'blob' : affinityIn(defined)
  const column = quoteIdentifier(name)
  const text = `iif(${isLongWhole(`+${column}`)},CAST(${column} AS INTEGER),printf('%!.15g',${column}))`
  return {
    losses: LOSSES[affinity](`SELECT +${column} AS v FROM main.${quoteIdentifier(tree.writtenName(tree.root))}`),
    value: affinity === 'text' ? `iif(typeof(${column})='real',${text},${column})` : column,
  }
}
