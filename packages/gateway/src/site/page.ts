import { createHash } from 'node:crypto'
import type { HttpResponse } from '../request/request.js'

/**
 * Creates a page whose security policy forbids scripts, external resources and forms.
 * @param body HTML. The caller must escape untrusted text with {@link escapeHtml}.
 */
export const createPage = (title: string, body: string): HttpResponse => {
  const policy = [
    "default-src 'none'",
    `style-src '${hashOf(STYLE)}'`,
    'img-src data:',
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ]
  const html = `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeHtml(title)}</title><link rel="icon" href="${ICON}"><style>${STYLE}</style></head><body>
${body}
</body></html>
`
  const headers = { 'content-type': 'text/html; charset=UTF-8', 'content-security-policy': policy.join('; ') }
  return { status: 200, headers, body: html }
}

/** Makes text safe between tags and in quoted attributes. */
export const escapeHtml = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;')

const hashOf = (text: string): string => `sha256-${createHash('sha256').update(text).digest('base64')}`

const ICON =
  "data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 16 16'%3E%3Cg fill='none' stroke='%232f6fdb' " +
  "stroke-width='2'%3E%3Cellipse cx='8' cy='4' rx='6' ry='2.5'/%3E%3Cpath d='M2 4v8c0 3.3 12 3.3 12 0V4M2 8c0 3.3 12 3.3 12 0'/%3E%3C/g%3E%3C/svg%3E"

const STYLE = `
:root { color-scheme: light dark; --text: #1c2024; --dim: #60646c; --page: #fcfcfd; --card: #fff; --line: #dcdee3; --accent: #2560c4 }
@media (prefers-color-scheme: dark) {
  :root { --text: #edeef0; --dim: #b0b4ba; --page: #111214; --card: #1a1b1e; --line: #33363c; --accent: #84b0ff }
}
* { box-sizing: border-box }
body { font: 16px/1.5 system-ui, sans-serif; max-width: 62rem; margin: 0 auto; padding: 1.5rem 1rem 3rem; color: var(--text); background: var(--page) }
h1 { font-size: 1.6rem; margin: 0 }
p { margin: .5rem 0 } a { color: var(--accent) } small, .dim { color: var(--dim); font-size: .9rem }
code, pre { font: 13.5px/1.5 ui-monospace, SFMono-Regular, Menlo, monospace }
section { background: var(--card); border: 1px solid var(--line); border-radius: .6rem; padding: 1rem; margin: 1.25rem 0 }
pre { white-space: pre-wrap; overflow-wrap: anywhere; margin: .5rem 0 0; padding: .75rem; background: var(--page); border: 1px solid var(--line); border-radius: .4rem }
dl { margin: 0 } dt { overflow-wrap: anywhere } dd { margin: 0 0 .9rem } dt > code { font-weight: 600 }
`
