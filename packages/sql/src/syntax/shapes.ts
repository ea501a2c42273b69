import type { NodeKind } from './node.js'

/*
 * Which parts of SQLite's grammar (https://sqlite.org/src/file/src/parse.y) become nodes. The patterns of a symbol are tried in
 * order on the right side of each of its rules. A part that matches becomes one node, and later patterns see `#kind` instead.
 * All other symbols only pass their children on, so lists are flat.
 */

type Pattern = readonly [part: RegExp, kind: NodeKind]

const whole = (kind: NodeKind): readonly Pattern[] => [[/.+/, kind]]
/** The last item of a list that a rule such as `list ::= list COMMA item` builds. */
const item = (part: RegExp, kind: NodeKind): readonly Pattern[] => [[new RegExp(`(?:${part.source}).*`), kind]]
/** Makes a node of a rule that no earlier pattern has taken as a whole. */
const otherwise = (kind: NodeKind): Pattern => [/^(?!#\w+$).+/, kind]

const WRITES: readonly Pattern[] = [
  [/^(?:with )?insert_cmd .*/, 'insert'],
  [/^(?:with )?UPDATE .*/, 'update'],
  [/^(?:with )?DELETE .*/, 'delete'],
]
const INDEX_KEY: Pattern = [/LP sortlist RP where_opt/, 'indexKey']
const CHECK: Pattern = [/CHECK LP expr RP.*/, 'check']
const REFERENCES: Pattern = [/REFERENCES .* refargs/, 'references']
const RETURNING: Pattern = [/RETURNING selcollist/, 'returning']
const WHERE: Pattern = [/WHERE expr/, 'where']

const PATTERNS: Readonly<Record<string, readonly Pattern[]>> = {
  cmd: [
    [/DEFAULT VALUES/, 'defaultValues'],
    [/nm typetoken carglist/, 'columnDefinition'],
    [/LP vtabarglist RP/, 'moduleArguments'],
    INDEX_KEY,
    CHECK,
    ...WRITES,
    [/^createkw temp TABLE .*/, 'createTable'],
    [/^createkw temp VIEW .*/, 'createView'],
    [/^createkw temp TRIGGER .*/, 'createTrigger'],
    [/^createkw uniqueflag INDEX .*/, 'createIndex'],
    [/^create_vtab.*/, 'createVirtualTable'],
    [/^ALTER .*/, 'alterTable'],
    [/^DROP .*/, 'drop'],
    [/^(?!#|select$).+/, 'command'],
  ],
  trigger_cmd: WRITES,
  when_clause: whole('where'),

  select: [[/WITH .*wqlist/, 'with'], ...whole('query')],
  with: whole('with'),
  wqitem: whole('commonTable'),
  oneselect: [[/^SELECT .*/, 'select'], otherwise('values')],
  multiselect_op: whole('compound'),
  values: item(/LP/, 'row'),
  mvalues: item(/LP/, 'row'),
  selcollist: item(/(?<=^sclp )/, 'result'),
  from: whole('from'),
  seltablist: [[/LP exprlist RP/, 'list'], ...item(/(?<=^stl_prefix )/, 'table')],
  joinop: whole('join'),
  on_using: whole('on'),
  indexed_opt: whole('indexedBy'),
  where_opt: [WHERE],
  groupby_opt: whole('group'),
  having_opt: whole('having'),
  window_clause: whole('window'),
  orderby_opt: whole('order'),
  sortlist: item(/expr/, 'sortTerm'),
  sortorder: whole('direction'),
  limit_opt: whole('limit'),

  insert_cmd: [[/^REPLACE/, 'resolution']],
  orconf: whole('resolution'),
  setlist: item(/nm EQ|LP idlist/, 'assignment'),
  upsert: [INDEX_KEY, [/^ON .*(?= \w+$)/, 'upsert'], RETURNING],
  where_opt_ret: [WHERE, RETURNING],
  returning: [RETURNING],

  columnlist: item(/columnname/, 'columnDefinition'),
  typetoken: whole('type'),
  ccons: [
    [/(?<=DEFAULT )LP expr RP/, 'parentheses'],
    [/^DEFAULT .*/, 'default'],
    [/^NOT NULL .*/, 'notNull'],
    [/^PRIMARY .*/, 'primaryKey'],
    [/^UNIQUE .*/, 'unique'],
    [/^COLLATE .*/, 'collation'],
    [/.* generated$/, 'generated'],
    CHECK,
    REFERENCES,
  ],
  tcons: [
    [/LP eidlist RP/, 'names'],
    REFERENCES,
    [/^FOREIGN .*/, 'foreignKey'],
    [/^PRIMARY .*/, 'primaryKey'],
    [/^UNIQUE .*/, 'unique'],
    CHECK,
  ],
  refarg: whole('action'),
  onconf: whole('resolution'),
  autoinc: whole('autoincrement'),
  table_option: whole('tableOption'),

  nm: whole('name'),
  fullname: whole('objectName'),
  xfullname: [
    [/^nm(?: DOT nm)?/, 'objectName'],
    [/AS nm/, 'alias'],
  ],
  as: whole('alias'),
  idlist_opt: whole('names'),
  eidlist_opt: whole('names'),

  term: [[/^CTIME_KW/, 'now'], otherwise('literal')],
  expr: [
    [/^VARIABLE/, 'parameter'],
    [/^(?:[A-Z_]+|nm DOT .*)$/, 'column'],
    [/^\w+ LP (?:distinct|STAR) .*/, 'call'],
    [/^CAST LP .*/, 'cast'],
    [/^CASE .*/, 'case'],
    [/^RAISE LP .*/, 'raise'],
    [/^LP expr RP/, 'parentheses'],
    [/(?:EXISTS )?LP select RP/, 'subquery'],
    [/LP n?exprlist .*/, 'list'],
    [/fullname paren_exprlist/, 'table'],
    [/^(?!#\w+$|expr$).+/, 'operation'],
  ],
  paren_exprlist: whole('list'),
  filter_clause: whole('filter'),
  over_clause: whole('over'),
}

/** Makes one node of `count` symbols of a rule. */
export interface Step {
  readonly kind: NodeKind
  readonly first: number
  readonly count: number
}

/** The steps that make the nodes of the rule `symbol ::= right`. Each counts the symbols as the steps before have left them. */
export const shapeOf = (symbol: string, right: readonly string[]): readonly Step[] => {
  // The grammar's generator leaves out the rule `expr ::= term`.
  const symbols = right.map((one) => (one === 'term' ? 'expr' : one))
  const steps: Step[] = []
  for (const [part, kind] of PATTERNS[symbol] ?? []) {
    const text = symbols.join(' ')
    const match = part.exec(text)
    if (match === null) continue
    const first = text.slice(0, match.index).split(' ').length - 1
    const count = match[0].split(' ').length
    steps.push({ kind, first, count })
    symbols.splice(first, count, `#${kind}`)
  }
  return steps
}
