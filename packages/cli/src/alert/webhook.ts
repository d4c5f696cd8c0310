/** Posts messages to a webhook in order, and retries them. Its URL is a secret, so no error contains it. */
import { unescape as percentDecoded } from 'node:querystring';
import { setTimeout as delay } from 'node:timers/promises';
import { codeOf, MendlogError, messageOf } from '@mendlog/core';

const WEBHOOK_LIMITS = { timeoutMs: 10_000, retryMs: 1000, retryMsMax: 60_000, waitingMax: 100 };
/** The HTTP statuses that refuse the message itself, so a retry would only hold up the later ones. */
const FINAL_STATUSES = [400, 413, 422];
/** How long shutdown waits for a post in flight to be confirmed, so that a restart does not repeat it. */
const STOP_MS_MAX = 3000;

interface WebhookOptions extends Partial<typeof WEBHOOK_LIMITS> {
  readonly signal: AbortSignal;
  readonly warn: (message: string) => void;
  /** If false, sending ends at the first failure. */
  readonly retries?: boolean;
  /** Called when a message has been confirmed, or refused for good. */
  readonly onSent?: (unsent: readonly string[]) => void;
}

export class Webhook implements AsyncDisposable {
  readonly #url: URL;
  readonly #headers: Record<string, string> = { 'content-type': 'application/json' };
  readonly #options: Required<WebhookOptions>;
  /** The queue of unconfirmed messages. The first is the one being sent. */
  readonly #unsent: string[] = [];
  readonly #closed = new AbortController();
  #sending: Promise<void> | undefined;
  #failure: MendlogError | undefined;

  constructor(url: URL, options: WebhookOptions) {
    this.#options = { ...WEBHOOK_LIMITS, retries: true, onSent() {}, ...options };
    // fetch refuses a URL with credentials.
    this.#url = new URL(url.origin + url.pathname + url.search);
    const credentials = percentDecoded(`${url.username}:${url.password}`);
    if (credentials !== ':')
      this.#headers.authorization = `Basic ${Buffer.from(credentials).toString('base64')}`;
  }

  get unsent(): readonly string[] {
    return this.#unsent;
  }

  /** Queues a message without waiting for its delivery, so that a slow webhook delays no check. */
  enqueue(body: string): void {
    const { waitingMax, warn } = this.#options;
    if (this.#unsent.push(body) > waitingMax + 1) {
      this.#unsent.splice(1, 1);
      warn(`${waitingMax} messages are waiting for the webhook; dropped the oldest`);
    }
    if (this.#unsent.length === 1) this.#sending = this.#sendAll();
  }

  /** Waits until sending has ended, and resolves to the first error, if any. For use with `retries: false`. */
  async settled(): Promise<MendlogError | undefined> {
    await this.#sending;
    return this.#failure;
  }

  /** Posts a message once, and resolves to the error if that fails. */
  async post(body: string): Promise<MendlogError | undefined> {
    const timeout = AbortSignal.timeout(this.#options.timeoutMs);
    const signal = AbortSignal.any([this.#closed.signal, timeout]);
    const name = `the webhook at ${this.#url.origin}`;
    try {
      // Do not follow redirects: fetch would send a GET without the message, and report success.
      const response = await fetch(this.#url, {
        method: 'POST',
        headers: this.#headers,
        body,
        redirect: 'manual',
        signal,
      });
      void response.body?.cancel().catch(() => {});
      if (response.ok) return undefined;
      const code = FINAL_STATUSES.includes(response.status) ? 'BAD_REQUEST' : 'UNREACHABLE';
      return new MendlogError(code, `${name} responded with status ${response.status}`);
    } catch (thrown) {
      const cause = (thrown instanceof Error && thrown.cause) || thrown;
      const reason = timeout.aborted ? 'timed out' : (codeOf(cause) ?? messageOf(cause));
      return new MendlogError('UNREACHABLE', `cannot reach ${name}: ${reason}`);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.race([this.#sending, delay(STOP_MS_MAX, undefined, { ref: false })]);
    this.#closed.abort();
    await this.#sending;
  }

  async #sendAll(): Promise<void> {
    for (
      let body = this.#unsent[0];
      body !== undefined && (await this.#deliver(body));
      body = this.#unsent[0]
    ) {
      this.#unsent.shift();
      this.#options.onSent(this.#unsent);
    }
  }

  /**
   * Posts a message, with retries if enabled. Resolves to true if it was confirmed or permanently refused, and to false
   * if it is still to be sent.
   */
  async #deliver(body: string): Promise<boolean> {
    const { warn, retries, retryMs, retryMsMax } = this.#options;
    const signal = AbortSignal.any([this.#options.signal, this.#closed.signal]);
    for (let waitMs = retryMs; !signal.aborted; waitMs = Math.min(2 * waitMs, retryMsMax)) {
      const error = await this.post(body);
      if (error === undefined) return true;
      this.#failure ??= error;
      if (!retries) return !error.retryable;
      if (signal.aborted) break;
      warn(`${error.message}; ${error.retryable ? `retrying in ${waitMs / 1000} s` : 'dropped the message'}`);
      if (!error.retryable) return true;
      await delay(waitMs, undefined, { signal }).catch(() => {});
    }
    warn('stopped before the webhook confirmed a message');
    return false;
  }
}
