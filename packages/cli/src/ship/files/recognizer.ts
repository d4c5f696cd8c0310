/**
 * Compares the files that a scan has newly found with the known generations (a log's contents between rotations).
 * identity-rules.ts decides whether matching content means the same lines.
 */
import { warnRarely } from '../messages.ts';
import type { Candidate } from './candidate.ts';
import { isSame } from './fingerprint.ts';
import type { Generation } from './generation.ts';
import { GenerationIndex } from './generation-index.ts';
import { isEarlyCopy, isNamedAsCopy, type LivePaths, mayBeCopy, maySucceed } from './identity-rules.ts';
import { unpacked } from './rotated-names.ts';

export class Recognizer {
  readonly #index = new GenerationIndex();
  readonly #livePaths: LivePaths;

  constructor(generations: readonly Generation[]) {
    const rank = ({ phase, isRotated, isSearching }: Generation): number =>
      phase === 'followed' ? 1 + Number(!isRotated) + 2 * Number(isSearching) : 0;
    for (const generation of generations.toSorted((a, b) => rank(a) - rank(b))) this.add(generation);
    this.#livePaths = new Set(
      generations
        .filter(({ isOriginGuessed }) => !isOriginGuessed)
        .map(({ origin }) => origin)
        .filter((path) => path === unpacked(path)),
    );
  }

  add(generation: Generation): void {
    this.#index.add(generation);
  }

  /**
   * Makes each candidate that takes over from a generation's main file, such as its gzipped form, the new main file.
   * Returns the other candidates, each original before its copies.
   */
  async assignSuccessors(candidates: readonly Candidate[]): Promise<Candidate[]> {
    const left = new Set(candidates.toSorted((a, b) => this.#originalFirst(a, b)));
    const offers = new Map<Generation, Candidate[]>();
    for (const candidate of left)
      for (const generation of this.#index.near(candidate)) {
        if (!offers.has(generation)) {
          offers.set(generation, []);
          // The main file may have grown, been copied and been truncated since this scan saw it.
          generation.main.refresh();
        }
        if (maySucceed(candidate, generation, this.#livePaths)) offers.get(generation)?.push(candidate);
      }
    // Assign the generations with the longest content first, because a longer match is stronger evidence.
    for (const [generation, offered] of [...offers].sort(
      ([{ main: a }], [{ main: b }]) => b.size - a.size || b.saved.modifiedMs - a.saved.modifiedMs,
    )) {
      const successor = await successorAmong(
        offered.filter((one) => left.has(one)),
        generation,
      );
      if (successor === undefined) continue;
      left.delete(successor);
      generation.continueIn(successor.file);
      this.add(generation);
    }
    return [...left];
  }

  /**
   * Adds a file to the generation of which it is a copy, or returns 'new' if there is none. Returns 'in doubt' if an
   * original disappears during the comparison.
   */
  async assignCopy(candidate: Candidate): Promise<'copy' | 'new' | 'in doubt'> {
    const { content, file, path } = candidate;
    for (const generation of this.#index.near(candidate)) {
      if (!mayBeCopy(candidate, generation, this.#livePaths)) continue;
      const { main, files } = generation;
      const original = main.isGone ? generation.longestCopy : main;
      const isCopy =
        files.some((other) => other.content !== undefined && isSame(other.content, content)) ||
        (await original?.startsWith(content));
      if (!isCopy && original?.isGone) return 'in doubt';
      const wasCompared = (original?.size ?? 0) >= content.size;
      if (!isCopy && (wasCompared || !isEarlyCopy(candidate, generation))) continue;
      if (!isNamedAsCopy(candidate, generation)) {
        // Files of a fixed layout can differ only in the middle, which a fingerprint does not cover.
        if (wasCompared && (await original?.checksum(content.size)) !== (await file.checksum(content.size))) {
          if (original?.isGone || file.isGone) return 'in doubt';
          continue;
        }
        warnRarely(`${path} only repeats ${main.path}, and is skipped unless it gets other lines`);
      }
      generation.addCopy(file);
      return 'copy';
    }
    return 'new';
  }

  #originalFirst(a: Candidate, b: Candidate): number {
    return (
      b.content.size - a.content.size ||
      Number(this.#livePaths.has(b.path)) - Number(this.#livePaths.has(a.path)) ||
      Number(a.isRotation) - Number(b.isRotation) ||
      a.createdMs - b.createdMs ||
      a.path.length - b.path.length
    );
  }
}

/**
 * Returns the offered file that starts with the generation's whole content. A rotated file is preferred to one at the
 * log's own path: if both match, the new log has merely begun with the same bytes.
 */
async function successorAmong(
  offered: readonly Candidate[],
  generation: Generation,
): Promise<Candidate | undefined> {
  const { content, size } = generation.main;
  let replacement: Candidate | undefined;
  for (const candidate of offered) {
    if (replacement !== undefined && !(candidate.isRotation && candidate.origin === generation.origin))
      continue;
    const holdsAll =
      content === undefined
        ? candidate.content.size === size && isFormerGzip(candidate, generation)
        : await candidate.file.startsWith(content);
    candidate.file.close();
    if (!holdsAll) continue;
    if (candidate.path !== generation.origin) return candidate;
    replacement = candidate;
  }
  return replacement;
}

/**
 * Whether a candidate is a generation's gzipped main file, or its decompressed form, judging by name or compressed
 * bytes. For state from an earlier release, which has only the size of the decompressed content.
 */
function isFormerGzip({ path, file }: Candidate, { main }: Generation): boolean {
  return path === unpacked(main.path) || isSame(file.saved.seen, main.saved.seen);
}
