import stringWidth from 'string-width'

/** Marks the end of a truncated text. */
const CUT = '…'

/** Returns the width of a text in terminal cells. */
export const widthOf = (text: string): number => (/^[\x20-\x7e]*$/.test(text) ? text.length : stringWidth(text))

/** Truncates a text to at most `width` terminal cells. A truncated text ends with `…`. */
export const cutTo = (text: string, width: number): string => {
  if (widthOf(text) <= width) return text
  let kept = ''
  let used = 1
  for (const { segment } of new Intl.Segmenter().segment(text)) {
    used += stringWidth(segment)
    if (used > width) break
    kept += segment
  }
  return kept + CUT
}

/** Matches control characters, and the Unicode characters that break a line or change the text direction. */
const CONTROLS = /[\p{Cc}\u200e\u200f\u2028-\u202e\u2066-\u2069]/gu

/**
 * Replaces control characters with visible symbols, so that text from a database cannot move the cursor or change the terminal's display.
 * @param kept the control characters to leave unchanged
 */
export const withoutControls = (text: string, kept = ''): string =>
  text.replace(CONTROLS, (character) => {
    if (kept.includes(character)) return character
    const code = character.charCodeAt(0)
    return code < 0x20 ? String.fromCharCode(0x2400 + code) : '\ufffd'
  })
