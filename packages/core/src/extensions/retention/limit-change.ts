/** What a change of a partition's own limits would do. The command line and the console show it before they ask. */

import type { Retention, RetentionRule } from '../../ports/stored/catalog.ts';
import { ruleFor } from './rules.ts';

/** Null removes a limit. */
export type LimitPatch = { readonly [Limit in keyof Retention]?: number | null | undefined };

export interface LimitedPartition {
  readonly name: string;
  readonly records: number;
  readonly bytes: number;
  readonly head: number;
  readonly retention?: LimitPatch | undefined;
}

export interface LimitSources {
  readonly rules: () => Promise<readonly RetentionRule[]>;
  /** The tokens that the caller may list. */
  readonly tokens: () => Promise<readonly { readonly prefix?: string | undefined }[]>;
  /** The ID of the first record that is at most this old, or of the first of all. Undefined if there is none. */
  readonly firstId: (maxAgeMs?: number) => Promise<number | undefined>;
}

export interface LimitChange {
  /** A partition follows a rule only while it has no limits of its own. */
  readonly stopped: RetentionRule | undefined;
  readonly started: RetentionRule | undefined;
  /** A rule that the caller cannot see may start to apply. */
  readonly mayHaveRule: boolean;
  /** About how many records are deleted at once, at most, apart from the `uncounted` ones. */
  readonly deleted: number;
  /** Set if the records beyond this age cannot be counted, as without the permission to read. Any may be deleted. */
  readonly uncounted?: { readonly maxAgeMs: number; readonly cause: unknown };
  /** The same as `deleted`, but assuming the worst of the uncounted records. */
  readonly deletedAtMost: number;
  /** Whether the change has none of these effects. */
  readonly isHarmless: boolean;
}

export async function limitChangeOf(
  partition: LimitedPartition,
  patch: LimitPatch,
  sources: LimitSources,
): Promise<LimitChange> {
  const { name, retention: before } = partition;
  const changed = Object.entries(patch).filter(([, limit]) => limit !== undefined);
  const hasOwn = Object.values({ ...before, ...Object.fromEntries(changed) }).some(
    (limit) => typeof limit === 'number',
  );
  const rule = changed.length > 0 ? ruleFor(await sources.rules(), name) : undefined;
  const [stopped, started] = hasOwn ? [before === undefined ? rule : undefined] : [undefined, rule];
  const isLastRemoved = rule === undefined && before !== undefined && !hasOwn;
  const mayHaveRule = isLastRemoved && areRulesHidden(await sources.tokens());
  const beyond = await recordsBeyond(partition, hasOwn ? patch : { maxAgeMs: rule?.maxAgeMs }, sources);
  const isHarmless =
    (stopped ?? started) === undefined && !mayHaveRule && beyond.deleted === 0 && !beyond.uncounted;
  const deletedAtMost = beyond.uncounted ? partition.records : beyond.deleted;
  return { stopped, started, mayHaveRule, ...beyond, deletedAtMost, isHarmless };
}

/** A token with a prefix is not shown the broader rules outside it, and lists only tokens with a prefix. */
export function areRulesHidden(listed: Awaited<ReturnType<LimitSources['tokens']>>): boolean {
  return listed.length > 0 && listed.every(({ prefix }) => prefix !== undefined);
}

async function recordsBeyond(
  { records, bytes, head }: LimitedPartition,
  { maxAgeMs, maxRecords, maxBytes }: LimitPatch,
  { firstId }: LimitSources,
): Promise<Pick<LimitChange, 'deleted' | 'uncounted'>> {
  const bySize = bytes > (maxBytes ?? bytes) ? Math.ceil(records * (1 - (maxBytes ?? 0) / bytes)) : 0;
  const deleted = Math.max(bySize, records - (maxRecords ?? records));
  if (!maxAgeMs || deleted === records) return { deleted };
  try {
    const [oldest = head + 1, kept = head + 1] = await Promise.all([firstId(), firstId(maxAgeMs)]);
    return { deleted: Math.min(records, Math.max(deleted, kept - oldest)) };
  } catch (cause) {
    return { deleted, uncounted: { maxAgeMs, cause } };
  }
}
