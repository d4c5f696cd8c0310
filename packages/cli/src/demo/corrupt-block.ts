/**
 * Flips a bit in a file of a running node, as a failing disk would. The node is not notified: its scrub has to find the
 * block, and replace the records from another replica.
 */
import { open, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { MendlogError } from '@mendlog/core';
import { requestText } from '../connection/http-text.ts';
import type { ClusterProcesses, NodeId } from '../local-cluster/cluster-processes.ts';
import type { Traffic } from './traffic.ts';

/** Node settings that make the scrub find a corrupt block within seconds. By default, scrubs are an hour apart. */
export const EAGER_SCRUB = {
  MENDLOG_SCRUB_PAUSE_MS: '2000',
  MENDLOG_SCRUB_BYTES_PER_SECOND_MAX: String(64 * 1024 * 1024),
};

/** Lines per batch (about 1 MB) appended to force a new segment file. A checkpoint writes one after at most 8 MiB. */
const BATCH_LINES = 4000;
const BATCHES_MAX = 12;
const POLL_MS = 250;
const WAIT_MS_MAX = 50_000;

interface ScrubCounts {
  readonly passes: number;
  readonly found: number;
  readonly unrepaired: number;
}

export class BlockCorrupter {
  readonly #cluster: ClusterProcesses;
  readonly #traffic: Traffic;
  readonly #signal: AbortSignal;
  readonly #lastCorrupted = new Map<NodeId, string>();

  constructor(cluster: ClusterProcesses, traffic: Traffic, signal: AbortSignal) {
    this.#cluster = cluster;
    this.#traffic = traffic;
    this.#signal = signal;
  }

  /** Corrupts a block of a node, waits a limited time for its repair, and resolves to a description of the result. */
  async corrupt(node: NodeId): Promise<string> {
    const deadlineMs = performance.now() + WAIT_MS_MAX;
    const file = await this.#intactSegment(node, deadlineMs);
    const before = await this.#scrubCounts(node);
    await flipBit(join(this.#cluster.dataDirOf(node), file));
    this.#lastCorrupted.set(node, file);
    const done = `Flipped a bit in ${file} of ${node}.`;
    while (performance.now() < deadlineMs) {
      await delay(POLL_MS, undefined, { signal: this.#signal });
      const now = await this.#scrubCounts(node).catch(() => undefined);
      if (now === undefined) break;
      if (now.unrepaired > 0) continue;
      if (now.found > before.found)
        return `${done} Its scrub found the block, and the records were replaced from another replica.`;
      // Wait for two scrub passes: the first may already have been past the block when the bit was flipped.
      if (now.passes >= before.passes + 2)
        return `${done} Its scrub found no corrupt record: a read repaired it first, or no record used that bit.`;
    }
    return `${done} It has not been repaired yet.`;
  }

  /**
   * Returns the node's newest segment file, first appending records if there is none that is still uncorrupted. Older
   * files may hold trimmed or replaced blocks, which nothing reads.
   */
  async #intactSegment(node: NodeId, deadlineMs: number): Promise<string> {
    const dataDir = this.#cluster.dataDirOf(node);
    for (let batches = 0; performance.now() < deadlineMs; batches++) {
      const names = await readdir(join(dataDir, 'log'));
      const newest =
        names
          .filter((name) => name.endsWith('.segment'))
          .map((name) => `log/${name}`)
          .sort()
          .at(-1) ?? '';
      const isNew = newest > (this.#lastCorrupted.get(node) ?? '');
      if (isNew && (await stat(join(dataDir, newest))).size > 0) return newest;
      if (batches === 0) await this.#traffic.prepare();
      if (batches < BATCHES_MAX) await this.#traffic.append(BATCH_LINES);
      else await delay(POLL_MS, undefined, { signal: this.#signal });
    }
    throw new MendlogError('UNAVAILABLE', `${node} has not written a new block yet: try again`);
  }

  async #scrubCounts(node: NodeId): Promise<ScrubCounts> {
    const url = `${this.#cluster.nodeUrls[node]}/metrics`;
    const lines = (await requestText(url, { method: 'GET', headers: {}, signal: this.#signal })).split('\n');
    const sum = (name: string) =>
      lines
        .filter((line) => line.startsWith(`${name}{`))
        .reduce((all, line) => all + Number(line.split(' ').at(-1)), 0);
    return {
      passes: sum('mendlog_scrub_walks_total'),
      found: sum('mendlog_scrub_findings_total'),
      unrepaired: sum('mendlog_damaged_records'),
    };
  }
}

/**
 * Flips a bit in the first byte of a segment file, which belongs to a block of records. Other offsets may fall in a
 * search filter, which a node rebuilds by itself.
 */
async function flipBit(path: string): Promise<void> {
  await using file = await open(path, 'r+');
  const { buffer } = await file.read(Buffer.alloc(1), 0, 1, 0);
  await file.write(Buffer.of(buffer.readUInt8() ^ 1), 0, 1, 0);
}
