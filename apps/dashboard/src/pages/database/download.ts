/** Long enough for the browser to begin the download. */
const KEPT_MS = 60_000

/** Saves a file as `users-20260102T030405Z.csv`, as the HTTP API names its exports. */
export const download = (content: Blob, name: string, extension: string): void => {
  const time = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '')
  const link = document.createElement('a')
  link.href = URL.createObjectURL(new Blob([content], { type: 'application/octet-stream' }))
  link.download = `${name.replaceAll(/[^\w-]+/g, '_')}-${time}.${extension}`
  link.click()
  setTimeout(() => URL.revokeObjectURL(link.href), KEPT_MS)
}
