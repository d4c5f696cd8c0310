/**
 * Gives the target of an import the options of the exported partition. Those that decide how queries read the records
 * must match. The others apply where the target has neither records nor a setting of its own. The retention is set last,
 * so that it trims nothing while the import runs.
 */
import { isDeepStrictEqual } from 'node:util';
import { MendlogError } from '@mendlog/core';
import { backupBeingRestored, type PartitionOptions, type SettingsPatch } from '@mendlog/core/cluster';
import type { Retention } from '@mendlog/core/extensions';
import { ExpiredRecords } from '../backup/expired-records.ts';
import { fittedOptions } from '../backup/partition-loader.ts';

export interface OptionsState {
  /** Undefined unless the partition was created. */
  readonly options: PartitionOptions | undefined;
  readonly hasRecords: boolean;
  readonly nodes: number;
  /** That of the cluster. */
  readonly replicationFactor: number;
}

export interface OptionsTarget {
  readonly partition: string;
  optionsState(): Promise<OptionsState>;
  /** Changes the partition's options, or creates it with them. Only then can it be given a replication factor. */
  setOptions(patch: SettingsPatch, replicationFactor?: number): Promise<void>;
}

export interface OptionChoices {
  /** Leaves the target's options as they are. By default, it gets those of the source. */
  readonly keepOptions?: boolean | undefined;
  /**
   * Whether the target gets the source's retention. Required if that would delete imported records at once, or if the
   * target has records and no retention. By default, a target keeps a retention of its own.
   */
  readonly retention?: boolean | undefined;
}

/** A retention without effect. It tells an import that resumes that the real one is still to be set. */
const PENDING: Retention = { maxRecords: Number.MAX_SAFE_INTEGER - 1 };

export class ExportedOptions {
  readonly warnings: string[] = [];
  readonly #target: OptionsTarget;
  /** What is set after the last record. */
  #last: SettingsPatch | undefined;
  /** Set while no imported record may exceed the source's retention. */
  #expired: ExpiredRecords | undefined;

  constructor(target: OptionsTarget) {
    this.#target = target;
  }

  /** Call it before the first record. Rejects with BAD_CONFIG, having changed nothing, if the user must choose. */
  async begin(
    exported: PartitionOptions | undefined,
    {
      keepOptions,
      retention: choice,
      allowExpired,
    }: OptionChoices & { readonly allowExpired?: boolean | undefined },
  ): Promise<void> {
    // The options of such an export are the restore's own, and would make the target refuse writes.
    const isPartial = backupBeingRestored(exported) !== undefined;
    if (isPartial)
      this.warnings.push('the export was made during a restore, so it has no options and may lack records');
    if (exported === undefined || isPartial) return;
    const { partition: name } = this.#target;
    const { options, hasRecords, ...cluster } = await this.#target.optionsState();
    const isPending = isDeepStrictEqual(options?.retention, PENDING);
    const own = { ...options, ...(isPending && { retention: undefined }) };
    const isNew = options === undefined && !hasRecords;
    const kept = keepOptions ? { retention: choice ? exported.retention : undefined } : exported;
    const wanted = { ...kept, replicationFactor: isNew ? kept.replicationFactor : own.replicationFactor };
    const fitting = { ...cluster, retention: choice, warnings: this.warnings };
    const source = fittedOptions({ name, options: wanted }, fitting) ?? {};
    const reading = readingOptionsFor(name, source, { own, hasRecords });
    const { retention } = source;
    const isAdopted =
      retention !== undefined &&
      (own.retention === undefined || (choice === true && !isDeepStrictEqual(own.retention, retention)));
    if (isAdopted) {
      if (hasRecords && !isPending && choice === undefined)
        throw undecided(
          `the source has the retention ${JSON.stringify(retention)}, but ${name} has records and none`,
        );
      const unset = { maxAgeMs: null, maxRecords: null, maxBytes: null };
      // Without its consumer to wait for, the retention would delete what the source keeps.
      this.#last = { retention: { ...unset, ...retention }, waitFor: own.waitFor ?? source.waitFor };
      if (!choice && !allowExpired) this.#expired = new ExpiredRecords(retention, undefined);
    }
    const first = {
      ...reading,
      ...(!hasRecords && own.consistency === undefined && { consistency: source.consistency }),
      ...(!hasRecords && own.waitFor === undefined && { waitFor: source.waitFor }),
      ...(isAdopted
        ? options?.retention === undefined && { retention: PENDING }
        : isPending && { retention: null }),
    };
    const replicationFactor = isNew ? source.replicationFactor : undefined;
    if ([replicationFactor, ...Object.values(first)].some((value) => value !== undefined))
      await this.#target.setOptions(first, replicationFactor);
  }

  /** Throws BAD_CONFIG if the source's retention would delete these records at once, and the user has not chosen. */
  expectKept(frames: readonly Uint8Array[]): void {
    if (this.#expired?.add(frames))
      throw undecided(
        `${this.#expired.cause} may delete imported records of ${this.#target.partition} at once`,
      );
  }

  /** Call it after the last record. */
  async end(): Promise<void> {
    if (this.#last !== undefined) await this.#target.setOptions(this.#last);
  }
}

function undecided(why: string): MendlogError {
  return new MendlogError(
    'BAD_CONFIG',
    `${why}: apply it with --retention, or leave it out with --no-retention (retention: true or false)`,
  );
}

/**
 * Returns the time zone and the log format that the target lacks. Throws BAD_CONFIG if they would replace its own, or
 * change how its records are read.
 */
function readingOptionsFor(
  partition: string,
  source: PartitionOptions,
  { own, hasRecords }: { readonly own: PartitionOptions; readonly hasRecords: boolean },
): SettingsPatch {
  const asJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value ?? null));
  const differing = (['timeZone', 'logFormat'] as const).filter(
    (name) => source[name] !== undefined && !isDeepStrictEqual(asJson(source[name]), asJson(own[name])),
  );
  const conflict = differing.find((name) => hasRecords || own[name] !== undefined);
  if (conflict === undefined) return Object.fromEntries(differing.map((name) => [name, source[name]]));
  throw new MendlogError(
    'BAD_CONFIG',
    `the source has the ${conflict} ${JSON.stringify(source[conflict])}, but ${partition} has ${JSON.stringify(own[conflict]) ?? 'none'}, so queries would read the records differently: import into a new partition with --into (into), or accept that with --keep-options (keepOptions)`,
  );
}
