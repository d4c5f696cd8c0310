// The parts of the file shipper, driven step by step, with an array in place of the cluster.
import { BatchReader } from '../../src/ship/files/batch-reader.ts';
import { Checkpoints } from '../../src/ship/files/checkpoints.ts';
import { FileTracker } from '../../src/ship/files/file-tracker.ts';
import type { ReadOptions } from '../../src/ship/files/record-reader.ts';
import { StateDirectory } from '../../src/ship/files/state-directory.ts';

export interface Stored {
  readonly partition: string;
  readonly line: string;
}

export class SteppedShipper implements Disposable {
  readonly tracker: FileTracker;
  readonly #directory: StateDirectory;
  readonly #checkpoints: Checkpoints;
  readonly #reader: BatchReader;

  constructor(partition: string, patterns: string[], state: string, options: ReadOptions = {}) {
    this.#directory = new StateDirectory(state, partition);
    // File times lag behind the clock by a tick.
    const saved = { ...this.#directory.load(), sinceMs: 0 };
    this.tracker = new FileTracker(patterns, saved, new AbortController().signal);
    this.#checkpoints = new Checkpoints(this.#directory, this.tracker);
    this.#reader = new BatchReader({ partition, ...options });
  }

  async scan(): Promise<void> {
    await this.tracker.scan();
    this.#checkpoints.save();
  }

  /** Stores one batch. `inFlight` resolves to whether the shipper lives to see the acknowledgement. */
  async send(inFlight = async () => true): Promise<Stored[]> {
    const parts = await this.#reader.read(this.tracker.generations);
    if (await inFlight()) this.#checkpoints.acknowledge(parts);
    return parts.flatMap(({ partition, values }) =>
      values.map((value) => ({ partition, line: Buffer.from(value).toString() })),
    );
  }

  [Symbol.dispose](): void {
    this.tracker[Symbol.dispose]();
    this.#directory[Symbol.dispose]();
  }
}
