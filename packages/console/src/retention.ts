/** Says what limits a partition has, and what a change of them would do. */
import { cursorPages } from '@mendlog/core';
import {
  areRulesHidden,
  consumersOvertaken,
  type LimitPatch,
  limitChangeOf,
  type PlannedDeletion,
  type Retention,
  type RuleLimits,
  ruleFor,
} from '@mendlog/core/extensions';
import { api, type Consumer, consumersOf, type Details } from './api.ts';
import { failureOf } from './failure.ts';
import { bytes, counted, number, period } from './format-numbers-and-times.ts';

type Limits = Retention & RuleLimits;

const rules = async () => (await api.retention.list.query()).rules;
const tokens = async () => (await api.tokens.list.query()).tokens;

function inWords({ maxAgeMs, maxRecords, maxBytes, maxTotalBytes }: Limits): string {
  return [
    maxAgeMs !== undefined && period(maxAgeMs),
    maxRecords !== undefined && counted(maxRecords, 'record'),
    maxBytes !== undefined && bytes(maxBytes),
    maxTotalBytes !== undefined && `${bytes(maxTotalBytes)} for all its partitions`,
  ]
    .filter(Boolean)
    .join(', ');
}

export async function describeRetention({ partitionId, retention }: Details): Promise<string> {
  if (retention !== undefined) return inWords(retention);
  const rule = ruleFor(await rules(), partitionId);
  if (rule !== undefined) return `the rule for ${rule.pattern}: ${inWords(rule)}`;
  return areRulesHidden(await tokens()) ? 'any rule that covers your whole tenant' : 'unlimited';
}

/** Returns a sentence for each consumer that a deletion may leave with a gap. */
export function gapsOf(consumers: readonly Consumer[], deletion: PlannedDeletion): string[] {
  return consumersOvertaken(consumers, deletion).map(
    ({ name, missed }) => `The consumer ${name} is behind, and may miss up to ${counted(missed, 'record')}.`,
  );
}

/** Returns a sentence for each effect that needs a confirmation. */
export async function effectsOf(partitionId: string, patch: LimitPatch): Promise<string[]> {
  const details = await api.partitions.get.query({ partitionId });
  const firstId = async (maxAgeMs?: number) => {
    const fromTime = maxAgeMs && new Date(Math.max(0, Date.now() - maxAgeMs)).toISOString();
    const pages = cursorPages((cursor) =>
      api.records.scan.query({ partitionId, fromTime, cursor, limit: 1 }),
    );
    for await (const { records } of pages) if (records[0]) return records[0].id;
    return undefined;
  };
  const change = await limitChangeOf({ ...details, name: partitionId }, patch, { rules, tokens, firstId });
  const { stopped, started, mayHaveRule, deleted, deletedAtMost: deletedRecords, uncounted } = change;
  const consumers = deletedRecords > 0 ? await consumersOf(partitionId) : [];
  return [
    deleted > 0 &&
      `Of ${counted(details.records, 'record')}, up to about ${number(deleted)} will be permanently deleted now.`,
    uncounted &&
      `Any records older than ${period(uncounted.maxAgeMs)} will be permanently deleted now. They cannot be counted: ${failureOf(uncounted.cause).message}`,
    gapsOf(consumers, { ...details, deletedRecords }),
    stopped &&
      `With limits of its own, it no longer follows the rule for ${stopped.pattern}: ${inWords(stopped)}.`,
    started && `Without limits of its own, it follows the rule for ${started.pattern}: ${inWords(started)}.`,
    mayHaveRule && 'Without limits of its own, it follows any rule that covers your whole tenant.',
  ].flatMap((sentence) => sentence || []);
}
