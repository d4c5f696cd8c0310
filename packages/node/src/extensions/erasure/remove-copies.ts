/**
 * Finds the copies that Mendlog has made of records that are being erased. Nothing lists where they went, so it asks a
 * quorum of every partition.
 *
 * A dead letter is deleted only if its key names the record and its value equals the record's, so this must run before
 * the erasure. If the record is gone, the key is reported instead. A partition into which the record was imported or
 * restored is only reported, because someone has made it on purpose.
 */

import {
  cursorPages,
  type ErrorCode,
  encodeDraft,
  forEachConcurrently,
  keyRangeOf,
  keyText,
  LIMITS,
  MendlogError,
  packItems,
  toMendlogError,
} from '@mendlog/core';
import {
  CONSUMERS_PARTITION,
  deadLetterPrefixes,
  importedUntilKey,
  isCutInDeadLetters,
  type NamedOriginal,
  originalsNamedBy,
} from '@mendlog/core/extensions';
import type { RequestCaller } from '../../protocol/request-caller.ts';
import type { Uses } from '../../replica/extension-host.ts';
import type { Search } from '../search/start.ts';
import type { CopiesLeft, CopiesRequest } from './messages.ts';
import { getSummary, holdsAnyOf, readSummaries, type Summary } from './record-summaries.ts';

export interface CopyParts extends Uses<'store' | 'survey' | 'records'> {
  readonly search: Pick<Search, 'handlers' | 'allPartitions'>;
}

/** What a search shares with those that it starts for the dead letters of dead letters. */
interface Shared extends CopyParts {
  readonly caller: RequestCaller;
  readonly allPartitions: ReadonlySet<string>;
  /** The dead letters whose own copies were searched for. */
  readonly followed: Set<string>;
  readonly left: {
    readonly keys: Map<string, CopiesLeft['keys'][number]>;
    readonly partitions: Set<string>;
    isComplete: boolean;
  };
}

/**
 * The records that are being erased, by whether their partition has had an import. Every copy of such a partition is
 * marked as imported too, so another one with its records is where they came from.
 */
type Originals = Record<'own' | 'imported', Summary[]>;

type IsWanted = (partition: string, version: string) => boolean;

const CONCURRENCY = 16;
/** How many keys are listed to see whether a range of keys has dead letters. */
const PROBE_KEYS = 16;
const NO_VALUE = new Uint8Array(0);
/** The errors of a partition that lacks a quorum, or has a record without an intact copy. */
const UNREADABLE: readonly ErrorCode[] = ['UNAVAILABLE', 'READ_TIMEOUT', 'LOG_DAMAGED'];

/** Deletes the dead letters of the records, and returns the copies that are left. Safe to repeat. */
export async function removeCopies(
  parts: CopyParts,
  request: CopiesRequest,
  caller: RequestCaller,
): Promise<CopiesLeft> {
  const left: Shared['left'] = { keys: new Map(), partitions: new Set(), isComplete: true };
  const allPartitions = new Set(await unlessUnreadable(left, parts.search.allPartitions(caller)));
  await new CopySearch({ ...parts, caller, allPartitions, followed: new Set(), left }, request).run();
  return { ...left, keys: [...left.keys.values()], partitions: [...left.partitions].sort() };
}

/** What cannot be read makes the result incomplete, but must not prevent the erasure. */
function unlessUnreadable<Result>(
  left: Shared['left'],
  reading: Promise<Result>,
): Promise<Result | undefined> {
  return reading.catch((thrown: unknown) => {
    if (!UNREADABLE.includes(toMendlogError(thrown).code)) throw thrown;
    left.isComplete = false;
    return undefined;
  });
}

class CopySearch {
  readonly #shared: Shared;
  readonly #request: CopiesRequest;
  /** The versions that are being erased, by partition. */
  readonly #sources: ReadonlyMap<string, ReadonlySet<string>>;
  readonly #prefixes: readonly string[];
  #originals: Promise<Originals> | undefined;

  constructor(shared: Shared, request: CopiesRequest) {
    this.#shared = shared;
    this.#request = request;
    this.#sources = new Map(
      request.sources.map(({ partitionId, versions }) => [partitionId, new Set(versions)]),
    );
    this.#prefixes = [...new Set(this.#sources.keys().flatMap(deadLetterPrefixes))].sort();
  }

  run(): Promise<void> {
    const { allPartitions, left } = this.#shared;
    return forEachConcurrently([...allPartitions], CONCURRENCY, (one) =>
      unlessUnreadable(left, this.#search(one)),
    );
  }

  async #search(partition: string): Promise<void> {
    if (this.#shared.store.supports.listKeys) await this.#removeDeadLetters(partition);
    if (this.#sources.has(partition)) return;
    this.#originals ??= this.#readOriginals();
    const { own, imported } = await this.#originals;
    const hasCopy =
      (await holdsAnyOf(this.#shared, partition, own)) ||
      ((await holdsAnyOf(this.#shared, partition, imported)) && (await this.#hadImport(partition)));
    if (hasCopy) this.#shared.left.partitions.add(partition);
  }

  async #readOriginals(): Promise<Originals> {
    const originals: Originals = { own: [], imported: [] };
    for (const { partitionId, versions } of this.#request.sources.filter((one) => one.versions.length > 0)) {
      const summaries = await unlessUnreadable(
        this.#shared.left,
        readSummaries(this.#shared, partitionId, versions),
      );
      originals[(await this.#hadImport(partitionId)) ? 'imported' : 'own'].push(...(summaries ?? []));
    }
    return originals;
  }

  async #hadImport(partition: string): Promise<boolean> {
    return (await getSummary(this.#shared, CONSUMERS_PARTITION, importedUntilKey(partition))) !== undefined;
  }

  async #removeDeadLetters(holder: string): Promise<void> {
    const { search, caller } = this.#shared;
    const { filter, dryRun } = this.#request;
    const isSource = (partition: string): boolean => this.#sources.has(partition);
    const isErased: IsWanted = (partition, version) => this.#sources.get(partition)?.has(version) === true;
    let hasAny = false;
    for await (const keys of this.#deadLetterKeys(holder)) {
      hasAny ||= keys.some((key) =>
        originalsNamedBy(holder, key).some(({ partitions }) => partitions.some(isSource)),
      );
      const copies = await this.#verified(holder, keys, isErased);
      if (copies.size > 0 && dryRun !== true) await this.#delete(holder, copies);
    }
    if (!hasAny || filter === undefined) return;
    // A match whose record is still stored is kept, because the filter may test what differs between them, as the time.
    const input = {
      partition: holder,
      q: filter,
      consistency: 'QUORUM',
      limit: LIMITS.searchPageRecordsMax,
    } as const;
    const pages = cursorPages(async (cursor) => await search.handlers.records({ ...input, cursor }, caller));
    for await (const { records } of pages)
      await this.#verified(
        holder,
        records.flatMap(({ key }) => key ?? []),
        isSource,
      );
  }

  /**
   * Yields pages of the keys that have the form of a dead letter. Where a partition has other keys, it skips to the next
   * prefix that a source's dead letters can have.
   */
  async *#deadLetterKeys(holder: string): AsyncGenerator<string[]> {
    const { survey, caller } = this.#shared;
    for (let range = keyRangeOf({ prefix: '', limit: PROBE_KEYS }); ;) {
      const { keys, last } = await survey.keys(holder, range, { level: 'QUORUM', caller, scans: true });
      const letters = keys.map(textOfKey).filter((key) => originalsNamedBy(holder, key).length > 0);
      yield letters;
      if (last === undefined) return;
      const end = textOfKey(last);
      const continues =
        letters.length > 0 || keys.length === 0 || this.#prefixes.some((one) => end.startsWith(one));
      const after = continues ? end : this.#prefixes.find((one) => one > end);
      if (after === undefined) return;
      range = keyRangeOf({ prefix: '', after, limit: continues ? LIMITS.rangesMax : PROBE_KEYS });
    }
  }

  /** Returns the keys that are dead letters of wanted records, with their versions. Reports those whose record is gone. */
  async #verified(holder: string, keys: readonly string[], isWanted: IsWanted): Promise<Map<string, string>> {
    const { left } = this.#shared;
    const copies = new Map<string, string>();
    await forEachConcurrently(keys, CONCURRENCY, async (key) => {
      const named = originalsNamedBy(holder, key).filter(({ partitions, version }) =>
        partitions.some((partition) => isWanted(partition, version)),
      );
      const letter = named.length === 0 ? undefined : await getSummary(this.#shared, holder, key);
      if (letter === undefined) return;
      const verdicts = await Promise.all(named.map((original) => this.#compare(letter, original, isWanted)));
      if (verdicts.includes('copy')) copies.set(key, letter.version);
      else if (verdicts.includes('unknown') && left.keys.size < LIMITS.erasedVersionsMax)
        left.keys.set(`${holder}/${key}`, { partitionId: holder, key });
    });
    return copies;
  }

  /** Compares a dead letter with each record that its key may mean. Versions repeat across partitions. */
  async #compare(
    letter: Summary,
    { partitions, version }: NamedOriginal,
    isWanted: IsWanted,
  ): Promise<'copy' | 'no copy' | 'unknown'> {
    const [same, gone]: [string[], string[]] = [[], []];
    for (const partition of partitions.filter(
      (one) => this.#shared.allPartitions.has(one) || this.#sources.has(one),
    )) {
      const [original] = await readSummaries(this.#shared, partition, [version]);
      if (original === undefined) gone.push(partition);
      else if (original.valueHash === letter.valueHash) same.push(partition);
    }
    if (same.length > 0) return same.some((one) => isWanted(one, version)) ? 'copy' : 'no copy';
    return gone.some((one) => isWanted(one, version)) ? 'unknown' : 'no copy';
  }

  async #delete(holder: string, copies: ReadonlyMap<string, string>): Promise<void> {
    const { records, caller, followed } = this.#shared;
    // The dead letters of these do not name the first record, so they need a search of their own.
    const versions = [...copies].flatMap(([key, version]) =>
      isCutInDeadLetters(key) && !followed.has(`${holder}/${version}`) ? version : [],
    );
    for (const version of versions) followed.add(`${holder}/${version}`);
    if (versions.length > 0)
      await new CopySearch(this.#shared, { sources: [{ partitionId: holder, versions }] }).run();
    const drafts = Array.from(copies.keys(), (key) => encodeDraft({ key, tombstone: true, value: NO_VALUE }));
    const [outcome] = await records.write([packItems(holder, drafts)], { level: 'QUORUM' }, caller);
    if (outcome?.ok === false) throw MendlogError.fromShape(outcome.error);
  }
}

function textOfKey(key: Uint8Array): string {
  return keyText(key.subarray(1));
}
