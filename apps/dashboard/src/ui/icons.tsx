import type { JSX } from 'preact'

/** Strokes on a grid of 16 by 16. */
const PATHS = {
  overview: 'M2 2h5v5H2zM9 2h5v5H9zM2 9h5v5H2zM9 9h5v5H9z',
  databases: 'M2.5 4c0-2.7 11-2.7 11 0s-11 2.7-11 0v8c0 2.7 11 2.7 11 0V4M2.5 8c0 2.7 11 2.7 11 0',
  query: 'M2.5 4l4 4-4 4M8.5 12h5',
  migrations: 'M2 13.5h4v-4h4v-4h4v-3',
  nodes: 'M2 2.5h12v4.5H2zM2 9h12v4.5H2zM4.5 4.75h.1M4.5 11.25h.1',
  capacity: 'M2.6 12.5a6.3 6.3 0 1 1 10.8 0zM8 9.5l2.6-3.3',
  jobs: 'M2 4l1.3 1.3L5.5 3M8 4h6M2 11l1.3 1.3L5.5 10M8 11h6',
  keys: 'M2 11a3 3 0 1 0 6 0 3 3 0 1 0-6 0M7.2 8.8 13.5 2.5M11.5 4.5l2 2',
  good: 'M3 8.5l3.2 3.2L13 4.5',
  warning: 'M8 2 14.5 13.5h-13zM8 6.5v3M8 11.5v.1',
  critical: 'M8 1.5a6.5 6.5 0 1 0 .01 0zM5.7 5.7l4.6 4.6M10.3 5.7l-4.6 4.6',
  asleep: 'M13.5 9.5A6 6 0 0 1 6.5 2.5a6 6 0 1 0 7 7z',
  awake: 'M9 1.5 3.5 9H8l-1 5.5L12.5 7H8z',
  waiting: 'M8 1.5a6.5 6.5 0 1 0 .01 0zM8 4.5V8l2.5 1.5',
  add: 'M8 3v10M3 8h10',
  remove: 'M3 8h10',
  move: 'M2.5 8h11M9.5 4l4 4-4 4',
  upload: 'M8 10.5V2.5M4.5 6 8 2.5 11.5 6M2.5 11v2.5h11V11',
  download: 'M8 2.5v8M4.5 7 8 10.5 11.5 7M2.5 11v2.5h11V11',
  expand: 'M9.5 3H13v3.5M13 3 9.3 6.7M6.5 13H3V9.5M3 13l3.7-3.7',
  undo: 'M5.5 2.5l-3 3 3 3M2.5 5.5h7a4 4 0 0 1 0 8H6',
  branch: 'M4.5 2v9M4.5 11a1.7 1.7 0 1 0 .01 0M11.5 2.6a1.7 1.7 0 1 0 .01 0M11.5 6c0 3-7 2-7 5',
  run: 'M4.5 2.5v11l9-5.5z',
  open: 'M6 4l4 4-4 4',
} as const

export type IconName = keyof typeof PATHS

/** An icon beside a text. It says nothing by itself. */
export const Icon = ({ name }: { readonly name: IconName }): JSX.Element => (
  <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
    <path d={PATHS[name]} />
  </svg>
)

/** The mark and the name. */
export const Logo = (): JSX.Element => (
  <div class="logo">
    <svg viewBox="0 0 16 16" aria-hidden="true">
      <rect x="1" y="1" width="6" height="6" rx="1.5" />
      <rect x="9" y="1" width="6" height="6" rx="1.5" opacity=".35" />
      <rect x="1" y="9" width="6" height="6" rx="1.5" />
      <rect x="9" y="9" width="6" height="6" rx="1.5" />
    </svg>
    dbcluster
  </div>
)
