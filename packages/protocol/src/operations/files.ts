import type { Count, Flag, OnDatabase, TableName, Wake } from './fields.js'
import type { JobInput, OnJob } from './jobs.js'
import type { TransferStatus } from './results/transfer.js'

/** The operations on a database as a file. The file travels in parts, so each request is short and can be retried. */
export interface FileOperations {
  /** Starts an export that you download in parts. The file has what the database holds now. */
  export: {
    traits: {
      scope: 'read'
      leader: true
      repeatable: true
      long: true
      audit: 'exportDatabase'
      http: 'POST /v1/transfers/export'
    }
    input: JobInput & {
      /** @default 'sqlite' @option format */
      format: ExportFormat
      /** The table to write as CSV. */
      table?: TableName
      /** CSV for a spreadsheet: a text such as `=1+1` or `007` gets an apostrophe before it, and stays a text. */
      spreadsheet?: Flag
    }
    output: TransferStatus
  }

  /** Downloads up to 1 MiB of an export whose phase is `ready`; `at` is the byte offset. */
  readPart: {
    traits: { scope: 'read'; repeatable: true; http: 'GET /v1/transfers/{transfer}/{at}' }
    input: OnJob & { at: FirstByte }
    /** @irregular */
    output: { readonly bytes: Uint8Array }
  }

  /** Starts the import of a file that you upload in parts. */
  import: {
    traits: { scope: 'write'; creates: true; repeatable: true; http: 'POST /v1/transfers/import' }
    input: JobInput & {
      /**
       * The file takes the place of the database of this name, once all its replicas have it. That takes the scope `admin`.
       * @default false: a database that has tables is left as it is
       */
      replace?: boolean
      /** The size of the file. A node refuses a file that is too large before it is sent. @option none @form unsent */
      bytes?: Count
      wake?: Wake
    } & SentImportSettings
    output: TransferStatus
  }

  /** Uploads 1 MiB of a file at the byte offset `at`; to end the upload, send a shorter or empty part. */
  writePart: {
    traits: { scope: 'write'; repeatable: true; http: 'POST /v1/transfers/{transfer}/{at}' }
    input: OnJob & { at: FirstByte; bytes: Uint8Array }
    output: { readonly received: true }
  }

  /** One request of an embedded replica, which a gateway passes on. */
  sync: {
    traits: { scope: 'read'; repeatable: true; long: true }
    input: OnDatabase & {
      /** `info` asks for the newest generation, `export` for the file at the beginning of one, and `frames` for its changes. */
      step: 'info' | 'export' | 'frames'
      generation: Count
      /** How many pages or frames the caller has. */
      from: Count
      /** Continues a response of this node. @maxLength 80 */
      source?: string
      /** Between nodes: the receiver takes over from this source, which has failed. @maxLength 80 */
      replaces?: string
    }
    output: {
      /** The newest generation. */
      readonly generation: number
      /** The node that has the log of pages. */
      readonly source: string
      /** How many pages or frames the caller has after the last part. */
      readonly end: number
      /** The first part. */
      readonly bytes: Uint8Array
    }
  }
}

/** @form offset */
type FirstByte = Count

/** How a database is written into a file: as a SQLite database, as SQL text, or one table as CSV. */
export type ExportFormat = 'sqlite' | 'sql' | 'csv'

/** What a text file is. A SQLite file is known by its first bytes. */
export type ImportFormat = 'sql' | 'csv'

/** How a text file is read. The import guesses what is absent, and reports each guess in `notes`. */
export interface ImportSettings {
  /** @default found from the content */
  readonly format?: ImportFormat | undefined
  /**
   * Such as `utf-8`, `utf-16le`, `windows-1252` or `shift_jis`.
   * @default a byte order mark, else UTF-8, else windows-1252 @maxLength 64 @guess charset
   */
  readonly encoding?: string | undefined
  /** CSV: the name of the table. @default the name of the database @minLength 1 */
  readonly table?: TableName | undefined
  /** CSV: one character, or `tab`. @default a comma, semicolon, tab or `|`, whichever fits @maxLength 64 @guess delimiter */
  readonly separator?: string | undefined
  /** CSV: how many lines stand above the header. @default the titles that are found */
  readonly skip?: Count | undefined
  /** CSV: the character before the fraction of a number. @default found for each column */
  readonly decimal?: '.' | ',' | undefined
}

/** {@link ImportSettings} as they travel: a field has a value, or is absent. */
export type SentImportSettings = { [Name in keyof ImportSettings]?: Exclude<ImportSettings[Name], undefined> }
