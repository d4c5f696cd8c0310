/** Saves the file tracker's state to disk: all of it after a scan, and only the new offsets after a batch. */
import type { BatchPart } from './batch-reader.ts';
import type { FileTracker } from './file-tracker.ts';
import type { Generation } from './generation.ts';
import type { Offsets, StateDirectory } from './state-directory.ts';

export class Checkpoints {
  readonly #directory: StateDirectory;
  readonly #tracker: FileTracker;
  /** The index of each followed generation in the `files` array of the saved state. */
  #indexes = new Map<Generation, number>();

  constructor(directory: StateDirectory, tracker: FileTracker) {
    this.#directory = directory;
    this.#tracker = tracker;
  }

  save(): void {
    this.#directory.save(this.#tracker.state);
    this.#indexes = new Map(this.#tracker.followed.map((generation, index) => [generation, index]));
  }

  acknowledge(parts: readonly BatchPart[]): void {
    this.#directory.noteWritten(
      parts.flatMap(({ partition, values }) => (values.length > 0 ? partition : [])),
    );
    const ends = parts.flatMap((part) => [...part.ends]);
    // If an offset has passed a hole (a run of zeros that may be filled later), save the full state, which lists it.
    const hasPassedHole = ends.some(([{ holes, acknowledged }]) =>
      holes.ranges.some(([, to]) => to > acknowledged),
    );
    for (const [generation, offset] of ends) generation.acknowledged = offset;
    const offsets: Offsets = ends.map(([generation, offset]) => [
      this.#indexes.get(generation) ?? -1,
      offset,
    ]);
    if (hasPassedHole || offsets.some(([index]) => index === -1)) this.save();
    else if (offsets.length > 0) this.#directory.advance(offsets);
  }
}
