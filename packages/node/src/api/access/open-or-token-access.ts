/**
 * Decides whether a process serves callers without a token.
 *
 * A process forwards calls and reads replicas with its own credentials, so it would expose the records of every member.
 * It is therefore open only if its own setting and those of all members are. A member announces its setting in its
 * heartbeats, and the last announcement counts while it is down. A process that starts in that time learns it from the
 * others.
 */
import { MendlogError } from '@mendlog/core';
import { ThrottledLog } from '../../common/throttled-log.ts';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { Heartbeat } from '../../protocol/heartbeat-messages.ts';
import type { RefusedCallers } from '../../protocol/node-status.ts';

/** `open`: requests without a token have full access. `tokens`: they are rejected. */
export type AccessMode = 'open' | 'tokens';

interface AccessOptions {
  readonly access?: AccessMode | undefined;
  readonly secret?: unknown;
}

/** How long after the last refusal the status still reports it. */
const REPORTED_MS = 5 * 60_000;
const REMEDY =
  'give them tokens, over HTTPS from other machines, or set access to open (MENDLOG_ACCESS=open) on every node and gateway';

/**
 * Returns the mode that a process's own options ask for. Throws BAD_CONFIG for `tokens` without a cluster secret,
 * because the public development key would then be the secret, and would give anyone full access.
 */
export function ownAccessMode({ access, secret }: AccessOptions): AccessMode {
  if (secret !== undefined) return access ?? 'tokens';
  if (access !== 'tokens') return 'open';
  throw new MendlogError(
    'BAD_CONFIG',
    'access "tokens" requires a cluster secret: the development key is public, so anyone could create tokens',
  );
}

export class ClusterAccess {
  readonly own: AccessMode;
  readonly #parts: CommonParts<'runtime' | 'peers' | 'log'>;
  readonly #isExplicit: boolean;
  readonly #log: ThrottledLog;
  /** The members that require tokens. */
  readonly #closed = new Set<string>();
  /** The members whose own announcement this process has heard. */
  readonly #heard = new Set<string>();
  #refused = { count: 0, address: undefined as string | undefined, lastMs: Number.NEGATIVE_INFINITY };

  constructor(options: AccessOptions, parts: CommonParts<'runtime' | 'peers' | 'log'>) {
    const { runtime, peers, log } = parts;
    this.own = ownAccessMode(options);
    this.#parts = parts;
    this.#isExplicit = options.access === 'tokens';
    this.#log = new ThrottledLog(runtime, log);
    peers.onHeartbeat((nodeId, { needsTokens, closedPeers = [] }) => {
      this.#heard.add(nodeId);
      for (const other of closedPeers)
        if (!this.#heard.has(other) && other !== peers.self && peers.nodeIds.includes(other))
          this.#closed.add(other);
      if (needsTokens) this.#closed.add(nodeId);
      else this.#closed.delete(nodeId);
    });
    peers.view.onChange(() => {
      for (const nodeId of this.#closed) if (!peers.nodeIds.includes(nodeId)) this.#closed.delete(nodeId);
    });
  }

  get mode(): AccessMode {
    return this.#closed.size > 0 ? 'tokens' : this.own;
  }

  /** The fields for a heartbeat. Only first-hand news is passed on, so that it cannot outlive the setting. */
  get announced(): Pick<Heartbeat, 'needsTokens' | 'closedPeers'> {
    if (this.own === 'tokens') return { needsTokens: true };
    const closedPeers = [...this.#closed].filter((nodeId) => this.#heard.has(nodeId));
    return closedPeers.length > 0 ? { closedPeers } : {};
  }

  /**
   * Reports a caller that an open process would have served, unless this one was explicitly closed. Most senders drop
   * their data silently when they are refused.
   */
  noteRefusal(address: string | undefined): void {
    if (this.#isExplicit) return;
    const count = this.#isRecent ? this.#refused.count + 1 : 1;
    this.#refused = { count, address, lastMs: this.#parts.runtime.now() };
    this.#log.warn('refused a caller without a token or HTTPS', { ...this.refusedCallers });
  }

  /** The callers that were refused recently, and what to set. Undefined if there are none. */
  get refusedCallers(): RefusedCallers | undefined {
    if (!this.#isRecent || this.mode === 'open') return undefined;
    const { count, address } = this.#refused;
    const [member] = this.#closed;
    const cause = this.own === 'tokens' ? 'a cluster secret implies tokens' : `${member} requires tokens`;
    return { count, ...(address !== undefined && { address }), advice: `${cause}: ${REMEDY}` };
  }

  get #isRecent(): boolean {
    return this.#parts.runtime.now() - this.#refused.lastMs < REPORTED_MS;
  }
}
