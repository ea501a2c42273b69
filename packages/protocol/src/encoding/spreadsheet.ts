/** Whether a spreadsheet would take this text for a formula (https://owasp.org/www-community/attacks/CSV_Injection). */
export const isFormula = (text: string): boolean => /^(?:\s*[=+\-@＝＋－＠]|[\t\r\n])/.test(text)

/** Digits that a spreadsheet would change: it drops leading zeros, keeps 15 digits, and reads `12E3` as 12,000. */
const CODE = /^(?:0\d+|\d{16,}|\d+e\d+)$/i

/**
 * Whether a text gets an apostrophe before it in CSV for spreadsheets, so that it stays this text. Apostrophes that it has
 * already do not count. So an import can always take one away again.
 */
export const needsApostrophe = (text: string): boolean => {
  const bare = text.replace(/^'+/, '')
  return isFormula(bare) || CODE.test(bare)
}
