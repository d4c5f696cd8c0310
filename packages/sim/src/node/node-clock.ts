/** A node's clock beside those of its peers: core's state machine, told with the heartbeats what the others' clocks say. */
import {
  type ClockNote,
  type ClockReading,
  ClusterClock,
  decodeFrame,
  VERSION_HIGHEST,
  VERSION_LOWEST,
} from '@mendlog/core';
import type { SimulatedNode } from './cluster-context.js';

/** True time when a run begins. */
export const TRUE_START_MS = 1_800_000_000_000;

const BEAT_US = 250_000;
const LAST_RECORD = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: 1, descending: true };

export class NodeClock {
  readonly #node: SimulatedNode;
  readonly #clock: ClusterClock;

  constructor(node: SimulatedNode) {
    this.#node = node;
    const { nodeIds: nodes } = node.context.scenario;
    // As after a crash in the first minute: the newest record tells the time of which the node was sure.
    this.#clock = new ClusterClock({ self: node.id, nodes, sureMs: newestRecordMs(node) }, this.#reading);
  }

  start(): void {
    const beat = () => {
      this.#clock.beat(this.#reading);
      this.#node.after(BEAT_US, beat);
    };
    this.#node.after(BEAT_US, beat);
  }

  /** What peers are told. */
  get note(): ClockNote {
    const now = this.#reading;
    return { timeMs: now.wallMs, sureMs: Math.floor(this.#clock.ownTrustedMs(now)) };
  }

  /** It was told in the middle of the way there and back. */
  told(nodeId: string, note: ClockNote, askedUs: number): void {
    this.#clock.told(nodeId, note, (askedUs + this.#node.context.scheduler.nowUs) / 2000);
  }

  stampMs(): number {
    return this.#clock.stampMs(this.#reading);
  }

  sureMs(): number | undefined {
    return this.#clock.sureMs(this.#reading);
  }

  get #reading(): ClockReading {
    return { wallMs: this.#node.nowMs, elapsedMs: this.#node.context.scheduler.nowUs / 1000 };
  }
}

function newestRecordMs({ disk, context }: SimulatedNode): number | undefined {
  const times = context.scenario.partitions.flatMap((partition) =>
    disk.store.readRange(partition, LAST_RECORD, 1).frames.map((frame) => decodeFrame(frame).timeMs),
  );
  return times.length === 0 ? undefined : Math.max(...times);
}
