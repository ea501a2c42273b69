import {
  acceptCompletion,
  autocompletion,
  closeBrackets,
  closeBracketsKeymap,
  closeCompletion,
  completeFromList,
  ifNotIn,
  insertBracket,
} from '@codemirror/autocomplete'
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands'
import { SQLite, sql } from '@codemirror/lang-sql'
import { bracketMatching, HighlightStyle, syntaxHighlighting } from '@codemirror/language'
import { Compartment, type Extension } from '@codemirror/state'
import { EditorView, keymap, lineNumbers, placeholder } from '@codemirror/view'
import type { TableSchema } from '@dbcluster/client'
import { quoteIdentifier } from '@dbcluster/sql'
import { tags } from '@lezer/highlight'

/** What an editor begins with, and what it reports. */
export interface EditorInit {
  readonly text: string
  onChange(text: string): void
  /** Ctrl+Enter. */
  onRun(): void
}

/** A SQL editor. */
export interface Editor {
  /** The selection, or all of the text if nothing is selected. */
  chosenText(): string
  /** Replaces the text. The user can undo that. */
  setText(text: string): void
  /** Puts the name of a table or column in place of the selection, in quotes, and takes the focus. */
  insertName(name: string): void
  /** What completion offers. */
  setTables(tables: readonly TableSchema[]): void
  destroy(): void
}

/** Makes an editor inside an element. */
export const createEditor = (host: HTMLElement, { text, onChange, onRun }: EditorInit): Editor => {
  const language = new Compartment()
  const run = (): boolean => {
    closeCompletion(view)
    onRun()
    return true
  }
  const view = new EditorView({
    doc: text,
    // In a shadow root, CodeMirror adds its styles without a <style> element, which the content security policy would refuse.
    parent: host.attachShadow({ mode: 'open' }),
    extensions: [
      // Tab only accepts a completion. Otherwise it leaves the editor, as everywhere.
      keymap.of([
        { key: 'Mod-Enter', run },
        { key: 'Tab', run: acceptCompletion },
        ...closeBracketsKeymap,
        ...defaultKeymap,
        ...historyKeymap,
      ]),
      language.of(languageFor([])),
      [history(), autocompletion({ icons: false }), closeBrackets(), bracketMatching(), lineNumbers()],
      [THEME, syntaxHighlighting(COLOURS), EditorView.lineWrapping, placeholder('SELECT …')],
      TYPE_OVER_SELECTION,
      EditorView.contentAttributes.of({ 'aria-label': 'SQL', tabindex: '0' }),
      EditorView.updateListener.of(({ docChanged, state }) => docChanged && onChange(state.doc.toString())),
    ],
  })
  return {
    chosenText: () => {
      const { from, to, empty } = view.state.selection.main
      return empty ? view.state.doc.toString() : view.state.sliceDoc(from, to)
    },
    setText: (insert) => {
      view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert } })
      view.focus()
    },
    insertName: (name) => {
      const { state } = view
      const { from, to } = state.selection.main
      const [before, after] = [state.sliceDoc(Math.max(0, from - 1), from), state.sliceDoc(to, to + 1)]
      const insert = `${gapBeside(before)}${quoteIdentifier(name)}${gapBeside(after)}`
      view.dispatch(state.replaceSelection(insert), { scrollIntoView: true, userEvent: 'input' })
      view.focus()
    },
    setTables: (tables) => view.dispatch({ effects: language.reconfigure(languageFor(tables)) }),
    destroy: () => view.destroy(),
  }
}

/** A space, unless the neighbouring character separates names by itself. SQLite would read `"a""b"` as one name. */
const gapBeside = (character: string): string => (/^[\s.,;()]?$/.test(character) ? '' : ' ')

/** Offers keywords, tables, and columns: all of them anywhere, and those of one table after its dot. */
const languageFor = (tables: readonly TableSchema[]): Extension => {
  const schema = Object.fromEntries(tables.map(({ name, columns }) => [name.replaceAll('.', '\\.'), columns]))
  const columns = [...new Set(tables.flatMap((table) => table.columns))].filter((name) => /^[a-z_]\w*$/i.test(name))
  const anyColumn = ifNotIn(['String', 'LineComment', 'BlockComment', 'CompositeIdentifier'], completeFromList(columns))
  return [
    sql({ dialect: SQLite, upperCaseKeywords: true, schema }),
    SQLite.language.data.of({ autocomplete: anyColumn }),
  ]
}

/** When Chromium types over coloured text itself, it tries to keep the colour with an inline style, which the policy refuses. */
const TYPE_OVER_SELECTION = EditorView.domEventHandlers({
  beforeinput: ({ inputType, data }, view) => {
    if (inputType !== 'insertText' || data === null) return false
    // The editor learns of a selection that the browser has made a moment later. Only Chromium has this method in a shadow root.
    const { anchorNode, anchorOffset, focusNode, focusOffset } = (view.root as Partial<Document>).getSelection?.() ?? {}
    if (view.state.selection.main.empty && anchorNode && focusNode) {
      const [anchor, head] = [view.posAtDOM(anchorNode, anchorOffset), view.posAtDOM(focusNode, focusOffset)]
      if (anchor !== head) view.dispatch({ selection: { anchor, head } })
    }
    if (view.state.selection.main.empty) return false
    const typed = insertBracket(view.state, data)
    view.dispatch(typed ?? view.state.update(view.state.replaceSelection(data), { userEvent: 'input.type' }))
    return true
  },
})

const COLOURS = HighlightStyle.define([
  { tag: [tags.keyword, tags.typeName], color: 'var(--accent)' },
  { tag: tags.string, color: 'var(--good)' },
  { tag: [tags.number, tags.bool, tags.null], color: 'var(--warning)' },
  { tag: tags.comment, color: 'var(--dim)', fontStyle: 'italic' },
])

const THEME = EditorView.theme({
  '&': { maxHeight: '50vh' },
  '&.cm-focused': { outline: 'none' },
  '.cm-scroller': { font: 'var(--mono)' },
  '.cm-content': { minHeight: '9rem', padding: '12px 0', caretColor: 'var(--text)' },
  '.cm-placeholder': { color: 'var(--dim)' },
  '.cm-gutters': { background: 'none', border: 'none', color: 'var(--dim)', paddingLeft: '8px' },
  '.cm-tooltip': {
    background: 'var(--card)',
    border: '1px solid var(--line)',
    borderRadius: '6px',
    overflow: 'hidden',
    boxShadow: 'var(--shadow)',
  },
  '.cm-tooltip.cm-tooltip-autocomplete > ul': { font: 'var(--mono)' },
  '.cm-tooltip-autocomplete ul li[aria-selected]': { background: 'var(--accent)', color: 'var(--card)' },
})
