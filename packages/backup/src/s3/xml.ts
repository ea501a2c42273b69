import { parseXml, XmlElement } from '@rgrove/parse-xml'

export type { XmlElement }

/** The root element of an answer; undefined unless the answer is whole XML with a root of this name. */
export const rootOf = (bytes: Uint8Array, name: string): XmlElement | undefined => {
  // S3 sends spaces while it works on a long request.
  const text = new TextDecoder().decode(bytes).trim()
  if (!text.includes(`<${name}`)) return undefined
  try {
    const { root } = parseXml(text)
    return root?.name === name ? root : undefined
  } catch {
    return undefined
  }
}

/** The children with one of these names, in their order. */
export const childrenOf = (element: XmlElement | undefined, ...names: readonly string[]): readonly XmlElement[] =>
  element?.children.filter((child): child is XmlElement => child instanceof XmlElement && names.includes(child.name)) ??
  []

/** The text of the first child with this name. */
export const textIn = (element: XmlElement | undefined, name: string): string | undefined =>
  childrenOf(element, name)[0]?.text

/** An element of a request. */
export const withText = (name: string, text: string): string =>
  `<${name}>${text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')}</${name}>`
