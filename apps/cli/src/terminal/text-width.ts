import stringWidth from 'string-width'

/** Stands for what was cut off. */
const CUT = '…'

/** How many cells of a terminal a text takes. */
export const widthOf = (text: string): number => (/^[\x20-\x7e]*$/.test(text) ? text.length : stringWidth(text))

/** A text that takes at most `width` cells. A sign at its end says that there is more. */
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

/** Control characters, and those that change the direction of a line. */
const CONTROLS = /[\p{Cc}\u200e\u200f\u2028-\u202e\u2066-\u2069]/gu

/**
 * Makes control characters visible: texts of a database must not move the cursor or change what a terminal shows.
 * @param kept characters that stay
 */
export const withoutControls = (text: string, kept = ''): string =>
  text.replace(CONTROLS, (character) => {
    if (kept.includes(character)) return character
    const code = character.charCodeAt(0)
    return code < 0x20 ? String.fromCharCode(0x2400 + code) : '\ufffd'
  })
