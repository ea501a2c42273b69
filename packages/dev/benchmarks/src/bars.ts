/** Middle tones on no background: an image does not know whether its page is light or dark. */
const COLORS = { text: '#737c87', ours: '#2f81f7', bare: '#c9772b' } as const

interface Frame {
  readonly title: string
  readonly width: number
  readonly height: number
}

/** A whole SVG file. */
export const svgImage = ({ title, width, height }: Frame, shapes: readonly string[]): string =>
  [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" role="img" font-family="Helvetica, Arial, sans-serif" font-size="13" fill="${COLORS.text}">`,
    `<title>${title}</title>`,
    ...shapes,
    '</svg>\n',
  ].join('\n')

interface Bar {
  readonly side: Exclude<keyof typeof COLORS, 'text'>
  readonly length: number
  readonly label: string
}

/** A horizontal bar with its label behind it. */
export const bar = ([x, y]: readonly [number, number], { side, length, label }: Bar): string => {
  const width = Math.max(1, Math.round(length))
  return `<rect x="${x}" y="${y}" width="${width}" height="14" fill="${COLORS[side]}"/><text x="${x + width + 6}" y="${y + 12}">${label}</text>`
}
