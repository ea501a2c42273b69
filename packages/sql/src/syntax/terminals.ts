import type { TokenType } from '../token.js'
import { KEYWORDS, mayBeName, type Terminal } from './grammar.js'
import type { Source } from './source.js'

const BY_TYPE: Readonly<Partial<Record<TokenType, string>>> = {
  blob: 'BLOB',
  comma: 'COMMA',
  dot: 'DOT',
  lparen: 'LP',
  number: 'INTEGER',
  quoted: 'ID',
  rparen: 'RP',
  semicolon: 'SEMI',
  string: 'STRING',
  variable: 'VARIABLE',
}

const OPERATORS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    '!=': 'NE',
    '%': 'REM',
    '&': 'BITAND',
    '*': 'STAR',
    '+': 'PLUS',
    '-': 'MINUS',
    '->': 'PTR',
    '->>': 'PTR',
    '/': 'SLASH',
    '<': 'LT',
    '<<': 'LSHIFT',
    '<=': 'LE',
    '<>': 'NE',
    '=': 'EQ',
    '==': 'EQ',
    '>': 'GT',
    '>=': 'GE',
    '>>': 'RSHIFT',
    '|': 'BITOR',
    '||': 'CONCAT',
    '~': 'BITNOT',
  }),
)

/** The terminals of SQLite's grammar for the tokens of one statement, and a `SEMI` behind them. */
export const terminalsOf = (source: Source): Terminal[] => {
  const symbols = source.tokens.map((_, at) => symbolOf(source, at))
  const terminals = symbols.map((symbol, from) => ({ symbol: isName(symbols, from) ? 'ID' : symbol, from, count: 1 }))
  terminals.push({ symbol: 'SEMI', from: symbols.length, count: 0 })
  return terminals
}

const symbolOf = (source: Source, at: number): string => {
  const type = source.type(at) ?? 'illegal'
  if (type === 'word') return KEYWORDS.get(source.keyword(at)) ?? 'ID'
  return (type === 'operator' ? OPERATORS.get(source.text(at)) : BY_TYPE[type]) ?? 'ILLEGAL'
}

/** SQLite's tokenizer decides by their neighbours whether these three are keywords (`analyzeWindowKeyword` and its kin). */
const isName = (symbols: readonly string[], at: number): boolean => {
  switch (symbols[at]) {
    case 'WINDOW':
      return !namesWindow(symbols[at + 1]) || symbols[at + 2] !== 'AS'
    case 'OVER':
      return symbols[at - 1] !== 'RP' || (symbols[at + 1] !== 'LP' && !namesWindow(symbols[at + 1]))
    case 'FILTER':
      return symbols[at - 1] !== 'RP' || symbols[at + 1] !== 'LP'
    default:
      return false
  }
}

const namesWindow = (symbol: string | undefined): boolean =>
  symbol === 'WINDOW' || symbol === 'OVER' || mayBeName(symbol)
