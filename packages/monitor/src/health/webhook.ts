import { request as httpRequest } from 'node:http'
import { request as httpsRequest } from 'node:https'
import { backoffMs } from '@dbcluster/base/portable'
import type { Logger, Problem } from '@dbcluster/protocol'
import type { Announcement } from './alerts.js'

const ANSWER_WITHIN_MS = 10_000
/** The pause after a failed call doubles from the first value to the second. */
const RETRY_BACKOFF = { firstMs: 2_000, maxMs: 300_000 }
/** After this many failures in a row, a node lets the next one try: its own URL or route may be the fault. */
const FAILURES_BEFORE_YIELDING = 3

/** The JSON that the webhook gets. */
export interface WebhookBody extends Announcement {
  /** For chat tools: one line for each problem, and one for its next step. */
  readonly text: string
  /** Name of the node that calls. */
  readonly sent_by: string
}

/** Sends one body. @returns why it failed, without the URL; undefined if the receiver accepted it */
export type Post = (body: WebhookBody, signal: AbortSignal) => Promise<string | undefined>

/** Calls the webhook, one call at a time, and says when a failed call may be repeated. */
export class Webhook {
  readonly #post: Post
  readonly #logger: Logger
  readonly #nowMs: () => number
  #failures = 0
  #retryAtMs = 0
  #isCalling = false

  constructor(post: Post, { logger, nowMs }: { readonly logger: Logger; readonly nowMs: () => number }) {
    this.#post = post
    this.#logger = logger
    this.#nowMs = nowMs
  }

  get isCalling(): boolean {
    return this.#isCalling
  }

  /** Whether a call may begin now. */
  get isReady(): boolean {
    return !this.#isCalling && this.#nowMs() >= this.#retryAtMs
  }

  /** Whether the other nodes should leave the calls to this one. */
  get isCandidate(): boolean {
    return this.#failures < FAILURES_BEFORE_YIELDING || this.#nowMs() >= this.#retryAtMs
  }

  /** @returns whether the receiver accepted it */
  async call(announcement: Announcement, sender: string, signal: AbortSignal): Promise<boolean> {
    const { status, problems } = announcement
    const text = problems.map((problem) => describe(problem, status)).join('\n')
    this.#isCalling = true
    const reason = await this.#post({ text, status, problems, sent_by: sender }, signal)
    this.#isCalling = false
    const about = { status, conditions: problems.map(({ condition }) => condition).join(',') }
    if (reason === undefined) {
      this.#failures = 0
      this.#logger.info('The webhook was called', about)
      return true
    }
    const pauseMs = backoffMs(this.#failures, RETRY_BACKOFF)
    this.#failures += 1
    this.#retryAtMs = this.#nowMs() + pauseMs
    if (!signal.aborted)
      this.#logger.warn('The webhook failed; it is tried again', { ...about, reason, retry_in_ms: pauseMs })
    return false
  }
}

const describe = ({ severity, summary, next_step }: Problem, status: Announcement['status']): string =>
  asChatText(
    status === 'resolved' ? `dbcluster resolved: ${summary}` : `dbcluster ${severity}: ${summary}\n${next_step}`,
  )

/**
 * Chat tools read `<…>` as a mention or link, `_` as emphasis, and `a.b` as a host. Such words become code, and the three characters that
 * Slack reserves are escaped.
 */
const asChatText = (text: string): string =>
  text
    .replaceAll(/`[^`]*`|[\w@.-]*[\w@-]/g, (word) =>
      /^`|^[\d.]+$/.test(word) || !/[_.@]/.test(word) ? word : `\`${word}\``,
    )
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')

/** Posts to a URL. It follows no redirect, reads no body, and sends a user and password of the URL as basic authentication. */
export const postTo =
  (url: string, withinMs = ANSWER_WITHIN_MS): Post =>
  async (body, signal) => {
    let timer: NodeJS.Timeout | undefined
    try {
      return await new Promise<string | undefined>((resolve, reject) => {
        const send = new URL(url).protocol === 'https:' ? httpsRequest : httpRequest
        const headers = { 'content-type': 'application/json', 'user-agent': 'dbcluster' }
        const request = send(url, { method: 'POST', headers, signal, agent: false }, (response) => {
          const { statusCode = 0 } = response
          const note = statusCode >= 300 && statusCode < 400 ? '; redirects are not followed' : ''
          resolve(statusCode >= 200 && statusCode < 300 ? undefined : `HTTP status ${statusCode}${note}`)
          response.destroy()
        })
        timer = setTimeout(() => {
          resolve(`no answer within ${withinMs} ms`)
          request.destroy()
        }, withinMs)
        request.on('error', reject).end(JSON.stringify(body))
      })
    } catch (error) {
      // The message may contain the URL, which is a secret.
      return (error as NodeJS.ErrnoException).code ?? 'the request could not be sent'
    } finally {
      clearTimeout(timer)
    }
  }
