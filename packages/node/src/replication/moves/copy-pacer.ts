/** The connections of one copy: they stay in its epoch, and deliver records no faster than the move allows. */
import { MendlogError } from '@mendlog/core';
import type { CallOptions } from '@mendlog/transport/calls';
import type { Runtime } from '@mendlog/transport/runtime';
import type { PeerConnection, Peers } from '../membership/failure-detector.js';
import type { MembershipView } from '../membership/membership-view.js';

interface CopyPacerOptions {
  readonly runtime: Runtime;
  readonly view: MembershipView;
  readonly peers: Pick<Peers, 'connectionTo'>;
}

type Fetch = (input: never, options?: CallOptions) => Promise<{ readonly packed: Uint8Array }>;

const RECORD_CALLS = ['stretch', 'items', 'wholes', 'frames'] as const;
/** Long waits are cut up, so that an abort or a shutdown is not held up. */
const PAUSE_MS_MAX = 100;

export class CopyPacer {
  readonly #options: CopyPacerOptions;
  readonly #isClosed: () => boolean;
  receivedBytes = 0;
  #epoch = 0;
  /** When the bytes received so far are paid for. */
  #freeAtMs = 0;

  constructor(options: CopyPacerOptions, isClosed: () => boolean) {
    this.#options = options;
    this.#isClosed = isClosed;
  }

  begin(): void {
    this.#epoch = this.#options.view.epoch;
    this.#freeAtMs = 0;
  }

  /** Throws CLOSED, FENCED or UNREACHABLE. */
  connectionTo(nodeId: string): PeerConnection {
    this.#check();
    const { call } = this.#options.peers.connectionTo(nodeId);
    const peer: object = Object.create(call.peer);
    for (const name of RECORD_CALLS)
      Object.defineProperty(peer, name, { value: { query: this.#paced(call.peer[name].query) } });
    return { call: Object.create(call, { peer: { value: peer } }) };
  }

  #paced(fetch: Fetch): Fetch {
    const { runtime, view } = this.#options;
    return async (input, options) => {
      this.#check();
      const startedMs = runtime.now();
      const response = await fetch(input, options);
      this.receivedBytes += response.packed.length;
      const { bytesPerSecond = Number.POSITIVE_INFINITY } = view.current.move ?? {};
      this.#freeAtMs = Math.max(this.#freeAtMs, startedMs) + (1000 * response.packed.length) / bytesPerSecond;
      for (; runtime.now() < this.#freeAtMs; this.#check())
        await runtime.pause(Math.min(PAUSE_MS_MAX, Math.ceil(this.#freeAtMs - runtime.now())));
      return response;
    };
  }

  #check(): void {
    if (this.#isClosed()) throw new MendlogError('CLOSED', 'the node is closing');
    this.#options.view.expect(this.#epoch);
  }
}
