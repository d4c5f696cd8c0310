/**
 * Counts the JSON WebSockets and event streams of a process. Each holds an open file for long, so they are refused
 * before they take those that the store and the peers need.
 */
import type { EventEmitter } from 'node:events';
import { LIMITS, type MendlogError } from '@mendlog/core';
import { isLimitReached, type LimitUsage, limitError, limitWarnings } from '@mendlog/core/extensions';
import { openFilesMax } from '@mendlog/transport/file-descriptors';
import type { Log } from '../../common/log.ts';
import { SERVER_DEFAULTS } from '../../settings/server-settings.ts';

interface ViewerConnectionsOptions {
  readonly log: Pick<Log, 'warn'>;
  readonly tailsMax?: number | undefined;
  /** Absent for a gateway. */
  readonly node?: string | undefined;
}

/** The files that viewers leave to the rest of the process, unless that is over half of all. */
const RESERVED_FILES = 2048;
/** Below the minute after which proxies close an idle connection. */
const PING_MS_MAX = 50_000;
const PINGS_PER_SECOND = 40;

/** How long to wait between two pings of each of so many viewers, so that idle ones cost little. */
export function spacedPingMs(viewers: number): number {
  return Math.min((1000 * viewers) / PINGS_PER_SECOND, PING_MS_MAX);
}

export class ViewerConnections {
  /** One for each tail, and some for the clients that have none. */
  readonly socketsMax: number;
  readonly #options: ViewerConnectionsOptions;
  readonly #max: number;
  #open = 0;
  #hasWarned = false;

  constructor(options: ViewerConnectionsOptions, files: number = openFilesMax()) {
    this.#options = options;
    this.socketsMax = (options.tailsMax ?? SERVER_DEFAULTS.tailsMax) + LIMITS.connectionsMax;
    this.#max = Math.floor(Math.max(files / 2, files - RESERVED_FILES));
  }

  get usage(): LimitUsage {
    const { node } = this.#options;
    return { limit: 'openFiles', ...(node !== undefined && { node }), used: this.#open, max: this.#max };
  }

  /** Counts a connection until it closes, or returns the reason to refuse it. */
  admit(connection: EventEmitter & { readonly destroyed: boolean }): MendlogError | undefined {
    if (isLimitReached(this.usage)) return limitError(this.usage);
    if (connection.destroyed) return undefined;
    this.#open++;
    connection.once('close', () => this.#open--);
    for (const { summary, advice } of this.#hasWarned ? [] : (limitWarnings([this.usage]) ?? [])) {
      this.#hasWarned = true;
      this.#options.log.warn(`${summary}; ${advice}`);
    }
    return undefined;
  }
}
