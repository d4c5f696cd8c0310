/** Asks the application's `authorize` about a request: before it is served, and for as long as it stays open. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { isDeepStrictEqual } from 'node:util';
import { MendlogError, messageOf } from '@mendlog/core';
import type { Timer } from '@mendlog/transport/runtime';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { type Login, loginOf } from '../access/login.ts';
import type { Authorize, HandlerOptions } from './handler-options.ts';

export interface GatedExchange {
  readonly output: ServerResponse | Duplex;
  serve(login?: Login): void;
  refuse(error: MendlogError): void;
}

const RECHECK_MS = 10_000;
const WARNING_INTERVAL_MS = 60_000;
/** The number of different causes that are reported in one interval. */
const WARNINGS_MAX = 5;

export class LoginGate {
  readonly #authorize: Authorize;
  readonly #recheckMs: number;
  /** The causes that were reported since `#warnedMs`. */
  readonly #warned = new Set<string>();
  #warnedMs = Number.NEGATIVE_INFINITY;

  constructor(authorize: Authorize, { recheckMs = RECHECK_MS }: HandlerOptions) {
    this.#authorize = authorize;
    this.#recheckMs = recheckMs;
  }

  async admit(request: IncomingMessage, { output, serve, refuse }: GatedExchange): Promise<void> {
    const { url, socket } = request;
    const isOpen = () => !socket.destroyed && !output.destroyed && !output.writableEnded;
    const login = await this.#ask(request);
    // The application may have responded meanwhile, for example with a redirect to its login page.
    if (!isOpen() || ('headersSent' in output && output.headersSent)) return;
    if (login instanceof MendlogError) return refuse(login);

    const schedule = (): Timer => systemRuntime.setTimeout(() => void recheck(), this.#recheckMs).unref();
    const recheck = async (): Promise<void> => {
      // Restore the original URL for the hook, since serving the request has removed the mount path from it.
      request.url = url;
      const current = await this.#ask(request);
      if (!isOpen()) return;
      if (isDeepStrictEqual(current, login)) timer = schedule();
      else output.destroy();
    };
    let timer = schedule();
    output.once('close', () => systemRuntime.clearTimeout(timer));
    serve(login);
  }

  /**
   * Calls the `authorize` hook with a time limit, and resolves to the login or to the error for the caller. Never
   * rejects. An error that the hook throws is emitted as a process warning and hidden from the caller.
   */
  async #ask(request: IncomingMessage): Promise<Login | MendlogError> {
    let timer: Timer | undefined;
    const timeout = new Promise<MendlogError>((resolve) => {
      const expire = () => {
        this.#warn(`it took longer than ${this.#recheckMs} ms`);
        resolve(new MendlogError('UNAVAILABLE', 'the application has not authorized the request in time'));
      };
      timer = systemRuntime.setTimeout(expire, this.#recheckMs).unref();
    });
    try {
      return await Promise.race([this.#decide(request), timeout]);
    } catch (thrown) {
      this.#warn(messageOf(thrown));
      const why = 'the application could not authorize the request: try again, or sign in';
      return new MendlogError('UNAUTHORIZED', why, { details: { hookFailed: true } });
    } finally {
      systemRuntime.clearTimeout(timer);
    }
  }

  /**
   * Converts the result of the `authorize` hook to a login or a refusal. Rejects if the hook throws, or returns
   * something invalid.
   */
  async #decide(request: IncomingMessage): Promise<Login | MendlogError> {
    const login = loginOf(await this.#authorize(request));
    return (
      login ?? new MendlogError('UNAUTHORIZED', 'the application has not authorized the request: sign in')
    );
  }

  #warn(why: string): void {
    if (systemRuntime.now() - this.#warnedMs >= WARNING_INTERVAL_MS) {
      this.#warnedMs = systemRuntime.now();
      this.#warned.clear();
    }
    if (this.#warned.has(why) || this.#warned.size >= WARNINGS_MAX) return;
    this.#warned.add(why);
    process.emitWarning(`a request was refused because authorize failed: ${why}`, {
      code: 'MENDLOG_AUTHORIZE',
    });
  }
}
