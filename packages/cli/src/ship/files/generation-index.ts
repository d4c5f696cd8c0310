/** Finds the few generations with which a file is worth comparing, so that a scan takes linear time. */
import type { Candidate } from './candidate.ts';
import type { Fingerprint } from './fingerprint.ts';
import type { Generation } from './generation.ts';
import { unpacked } from './rotated-names.ts';

/**
 * The most generations indexed under one key. Thousands of logs can begin with the same bytes; beyond this number, a
 * copy is found only by its name or its whole content.
 */
const PER_KEY_MAX = 16;

export class GenerationIndex {
  /**
   * Generations by path, file ID or content. Numeric keys are checksums of a prefix; a collision only costs a
   * comparison.
   */
  readonly #byKey = new Map<string | number, Generation[]>();

  /** Indexes a generation. Under a key that is full, it displaces the generation that was added first. */
  add(generation: Generation): void {
    const { origin, main, files } = generation;
    const head = main.content?.head ?? [];
    const keys = [origin, main.saved.id, ...head, ...head.slice(-1).map(asLongest)];
    for (const { path, content } of files) keys.push(unpacked(path), content ? wholeKey(content) : path);
    for (const key of keys) {
      const generations = this.#byKey.getOrInsert(key, []);
      if (generations.at(-1) !== generation && generations.push(generation) > PER_KEY_MAX)
        generations.shift();
    }
  }

  /**
   * Returns the generations that a file may belong to. In order, those with a related name, with the same content, with
   * content that may extend the file's, and with content that the file may extend.
   */
  near({ path, origin, id, content }: Candidate): Generation[] {
    const { head } = content;
    const keys = [unpacked(path), origin, id, wholeKey(content), ...head.slice(-1), ...head.map(asLongest)];
    return [...new Set(keys.flatMap((key) => this.#byKey.get(key)?.toReversed() ?? []))];
  }
}

function wholeKey({ size, tail, head }: Fingerprint): string {
  return `${size} ${tail} ${head.at(-1)}`;
}

function asLongest(checksum: number): number {
  return -checksum;
}
