/**
 * Moves pages of records between this node and one peer, in sizes that fit their link.
 *
 * A page is offered before it is sent, and the peer's intake responds with the records that it holds already. That is
 * also how an interrupted transfer resumes, even after a restart.
 */

import type { PackedGroup } from '@mendlog/core';
import {
  bytesOfGroups,
  firstPage,
  framesByPartition,
  frameVersions,
  PageSize,
  type PartitionFrame,
  packFrames,
} from '@mendlog/core/repair';
import type { Runtime } from '@mendlog/transport/runtime';
import type { PeerConnection } from '../../peers/peer-heartbeats.ts';
import type { LinkTraffic } from '../../protocol/history-messages.ts';
import { ABANDONED_RESERVATIONS_MAX } from '../../protocol/peer-calls/repair-calls.ts';
import { TYPICAL_RECORD_BYTES } from './healing-pacer.ts';
import type { Intake } from './receive-repairs.ts';

interface HealingLinkOptions {
  readonly runtime: Runtime;
  readonly intake: Intake;
  readonly latencyMs: () => number;
}

export interface Delivery {
  readonly peer: PeerConnection;
  /** Sends a page in a call that releases the reservation. */
  readonly send: (groups: PackedGroup[], reservation: string) => Promise<void>;
  /** Called before each page; throws to stop. */
  readonly checkOpen?: () => void;
  /** If set, the transfer does not pause for client requests. */
  readonly isUrgent?: boolean;
  readonly isHint?: boolean;
}

/** The factor by which the next offer grows when the peer already holds every offered record. */
const SKIP_GROWTH = 8;
/**
 * The extra page size per millisecond of latency, while healing yields to client requests. A page takes two round
 * trips, so a distant peer needs larger ones.
 */
const BYTES_PER_LATENCY_MS = 8 * 1024;

export class HealingLink {
  /** Admits the records that this node receives. */
  readonly intake: Intake;
  readonly traffic: LinkTraffic = { hintRecords: 0, hintBytes: 0, pushedBytes: 0, pulledBytes: 0 };
  readonly #options: HealingLinkOptions;
  readonly #incoming = new PageSize();
  readonly #outgoing = new PageSize();
  /** The largest page that the peer's rate limit allows, as of its last response to an offer. */
  #peerBytesMax = Number.POSITIVE_INFINITY;
  /** The IDs of the reservations of failed pages. The next offer releases them on the peer, or they would block the retry. */
  #abandoned: string[] = [];

  constructor(options: HealingLinkOptions) {
    this.#options = options;
    this.intake = options.intake;
  }

  get pullBytesMax(): number {
    return Math.min(this.#incoming.bytes, this.intake.rate.pageBytesMax);
  }

  get pushBytesMax(): number {
    return Math.min(this.#outgoing.bytes, this.#peerBytesMax);
  }

  /** Requests one page. */
  pull<Page>(request: (bytesMax: number) => Promise<Page>, bytesOf: (page: Page) => number): Promise<Page> {
    return this.#timed(this.#incoming, () => request(this.pullBytesMax), bytesOf);
  }

  /** Sends those of the records that the peer lacks, in as many pages as they need. */
  async push(
    records: readonly PartitionFrame[],
    { peer, send, checkOpen, isUrgent, isHint }: Delivery,
  ): Promise<void> {
    const { runtime } = this.#options;
    const slices = this.intake.pacer.begin(isUrgent);
    let reach = 1;
    for (let rest = records; rest.length > 0;) {
      this.intake.checkOpen();
      checkOpen?.();
      const reservation = runtime.randomUUID();
      // Keep the page within one slice: packing, compressing and looking it up blocks client requests.
      const yieldingBytes = slices.bytesMax() + BYTES_PER_LATENCY_MS * this.#options.latencyMs();
      const offered = firstPage(rest, reach * Math.min(this.pushBytesMax, yieldingBytes));
      try {
        const { wanted, waitMs } = await this.#offer(peer, reservation, offered);
        const page = waitMs > 0 ? [] : firstPage(wanted, this.pushBytesMax);
        const groups = packFrames(page);
        if (page.length > 0)
          await this.#timed(
            this.#outgoing,
            () => send(groups, reservation),
            () => bytesOfGroups(groups),
          );
        this.traffic[isHint ? 'hintBytes' : 'pushedBytes'] += bytesOfGroups(groups);
        if (isHint) this.traffic.hintRecords += page.length;
        if (waitMs > 0) await runtime.pause(waitMs);
        else await slices.did(bytesOfGroups(groups) + offered.length * TYPICAL_RECORD_BYTES);
        reach = wanted.length === 0 ? reach * SKIP_GROWTH : 1;
        rest = wanted.slice(page.length).concat(rest.slice(offered.length));
      } catch (thrown) {
        this.#abandoned = [...this.#abandoned, reservation].slice(-ABANDONED_RESERVATIONS_MAX);
        throw thrown;
      }
    }
  }

  async #offer(
    { call }: PeerConnection,
    reservation: string,
    records: PartitionFrame[],
  ): Promise<{ wanted: PartitionFrame[]; waitMs: number }> {
    const byPartition = [...framesByPartition(records)];
    const groups = byPartition.map(([partition, frames]) => ({ partition, versions: frameVersions(frames) }));
    const abandoned = this.#abandoned;
    const { held, waitMs, bytesMax } = await call.peer.offer.mutate({
      claim: reservation,
      abandoned,
      groups,
    });
    this.#abandoned = this.#abandoned.filter((id) => !abandoned.includes(id));
    this.#peerBytesMax = bytesMax;
    if (held.length === 0) return { wanted: records, waitMs };
    const unwanted = new Set(byPartition.flatMap(([, frames]) => frames).filter((_, i) => held[i] === 1));
    return { wanted: records.filter(({ frame }) => !unwanted.has(frame)), waitMs };
  }

  async #timed<Page>(
    size: PageSize,
    transfer: () => Promise<Page>,
    bytesOf: (page: Page) => number,
  ): Promise<Page> {
    const { runtime } = this.#options;
    const startedMs = runtime.now();
    try {
      const page = await transfer();
      size.arrived(bytesOf(page), runtime.now() - startedMs);
      if (size === this.#incoming) this.traffic.pulledBytes += bytesOf(page);
      return page;
    } catch (thrown) {
      size.failed();
      throw thrown;
    }
  }
}

export function packedBytes({ packed }: { readonly packed: Uint8Array }): number {
  return packed.length;
}
