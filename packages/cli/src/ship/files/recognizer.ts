/** Compares the candidates of one scan with the known generations. identity-rules.ts says what a match means. */
import { warnRarely } from '../messages.js';
import type { Candidate } from './candidate.js';
import { isSame } from './fingerprint.js';
import type { Generation } from './generation.js';
import { GenerationIndex } from './generation-index.js';
import { isEarlyCopy, isNamedAsCopy, type LivePaths, mayBeCopy, maySucceed } from './identity-rules.js';
import { unpacked } from './rotated-names.js';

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

  /** Continues generations in the files that succeed theirs. Returns the others, each original before its copies. */
  async assignSuccessors(candidates: readonly Candidate[]): Promise<Candidate[]> {
    const left = new Set(candidates.toSorted((a, b) => this.#originalFirst(a, b)));
    const offers = new Map<Generation, Candidate[]>();
    for (const candidate of left)
      for (const generation of this.#index.near(candidate)) {
        if (!offers.has(generation)) {
          offers.set(generation, []);
          // It may have grown, been copied and been truncated since this scan saw it.
          generation.main.refresh();
        }
        if (maySucceed(candidate, generation, this.#livePaths)) offers.get(generation)?.push(candidate);
      }
    // The longest content is the strongest evidence.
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

  /** Adds the file to the generation of which it is a copy. It is in doubt if an original goes during the comparison. */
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
      if (!isNamedAsCopy(candidate, generation))
        warnRarely(`${path} only repeats ${main.path}, and is skipped unless it gets other lines`);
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

/** If the content is both in a rotation and at the log's path, the log has merely begun alike. */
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

/** Earlier releases saved only the size of a gzipped file's content. */
function isFormerGzip({ path, file }: Candidate, { main }: Generation): boolean {
  return path === unpacked(main.path) || isSame(file.saved.seen, main.saved.seen);
}
