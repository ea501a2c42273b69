import { DATABASE_HEADER } from '@dbcluster/base'
import { type PageSource, showAsVersion } from '../../inline/page-source.js'
import { FilePages } from '../pages/file-pages.js'

/** The pages of a database as of its last {@link refresh}, with a mark from which a view process can open the same pages. */
export class PinnedFile implements PageSource {
  readonly pages: FilePages
  readonly header = Buffer.alloc(DATABASE_HEADER.bytes)
  bytes = 0
  version = 0
  applicationId = 0
  isUtf8 = false

  /** @throws ViewFailure `moved` */
  constructor(path: string) {
    this.pages = new FilePages(path)
  }

  /** Moves on to the last commit. @throws ViewFailure `moved` */
  refresh(): void {
    const { pages, header } = this
    if (this.version > 0 && !pages.moveOn()) return
    Object.assign(this, pages.describe(header))
    this.version += 1
    showAsVersion(header, this.version)
  }

  read(target: Uint8Array, at: number): boolean {
    const { pages } = this
    if (at % pages.pageBytes !== 0) return false
    pages.read(1 + at / pages.pageBytes, target)
    return true
  }
}
