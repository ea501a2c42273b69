import type { TableSchema } from '@dbcluster/client'
import type { RefObject } from 'preact'
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks'
import { storage } from '../../../session.js'
import { createEditor, type Editor } from './editor.js'

/**
 * Puts an editor into the element that gets `host` as its `ref`. `editor` is undefined once the user has left the view.
 * @param draftName the name under which the tab remembers the text
 * @param tables what completion offers
 */
export const useEditor = (
  draftName: string,
  onRun: () => void,
  tables: readonly TableSchema[] | undefined,
): { readonly host: RefObject<HTMLDivElement | null>; readonly editor: { readonly current: Editor | undefined } } => {
  const host = useRef<HTMLDivElement>(null)
  const editor = useRef<Editor | undefined>(undefined)
  const latestRun = useRef(onRun)
  latestRun.current = onRun
  useLayoutEffect(() => {
    if (host.current === null) return
    const init = {
      text: storage.get(draftName) ?? '',
      onChange: (text: string) => storage.set(draftName, text),
      onRun: () => latestRun.current(),
    }
    editor.current = createEditor(host.current, init)
    return () => {
      editor.current?.destroy()
      editor.current = undefined
    }
  }, [])
  useEffect(() => editor.current?.setTables(tables ?? []), [tables])
  return { host, editor }
}
