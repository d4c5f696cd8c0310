/**
 * Counts connection faults under stable reason labels and logs them with the remote address. Logging is rate
 * limited: excess faults are only counted, and the next line reports how many were not logged.
 */
import { systemRuntime } from './system-runtime.ts';

export const FAULT_REASONS = [
  /** Bytes that are not valid HTTP, WebSocket frames or protocol messages. */
  'garbage',
  /** A text message on the binary endpoint. */
  'text',
  'oversized',
  /** A handshake that offers no supported protocol version. */
  'wrong-protocol',
  /** The other side does not read its responses, so they pile up. */
  'answers-unread',
  /** No message or pong for too long: the other side is gone, or stalled in the middle of a message. */
  'silent',
  /** An invalid proof of the cluster secret. */
  'wrong-secret',
  /** A missing, unknown, expired or revoked token. */
  'no-token',
  /** A binary connection without TLS from a non-loopback address. */
  'plaintext',
  /** A request from another site's page, or for a host name that this process does not serve. */
  'other-site',
  /** A request, or a handshake, that did not arrive in time. */
  'handshake-timeout',
  'too-many-connections',
] as const;

export type FaultReason = (typeof FAULT_REASONS)[number];

export interface ConnectionFaultsOptions {
  readonly warn: (message: string, fields: Readonly<Record<string, unknown>>) => void;
  readonly nowMs?: () => number;
}

export const FAULT_LINES_PER_MINUTE_MAX = 20;
const MINUTE_MS = 60_000;

export interface Refusal {
  readonly reason: FaultReason;
  /** The HTTP status code and text, such as `401 Unauthorized`. */
  readonly status: string;
  /** An explanation for the connecting client. */
  readonly why: string;
}

export class ConnectionFaults {
  readonly #warn: ConnectionFaultsOptions['warn'];
  readonly #nowMs: () => number;
  readonly #counts = new Map<FaultReason, number>(FAULT_REASONS.map((reason) => [reason, 0]));
  #minuteBeganMs = Number.NEGATIVE_INFINITY;
  #lines = 0;
  #unlogged = 0;

  constructor({ warn, nowMs = () => systemRuntime.now() }: ConnectionFaultsOptions) {
    this.#warn = warn;
    this.#nowMs = nowMs;
  }

  /** The number of connections closed or rejected since startup, by reason. */
  get counts(): ReadonlyMap<FaultReason, number> {
    return this.#counts;
  }

  record(reason: FaultReason, address: string | undefined): void {
    this.#counts.set(reason, (this.#counts.get(reason) ?? 0) + 1);
    const nowMs = this.#nowMs();
    if (nowMs - this.#minuteBeganMs >= MINUTE_MS) {
      this.#minuteBeganMs = nowMs;
      this.#lines = 0;
    }
    if (this.#lines >= FAULT_LINES_PER_MINUTE_MAX) {
      this.#unlogged++;
      return;
    }
    this.#lines++;
    const unlogged = this.#unlogged === 0 ? {} : { unlogged: this.#unlogged };
    this.#unlogged = 0;
    this.#warn('a connection was ended', { reason, address: address ?? 'unknown', ...unlogged });
  }
}
