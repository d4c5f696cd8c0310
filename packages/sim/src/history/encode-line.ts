/** Encodes a history line without its line feed. Fields are in the order of docs/internals/testing.md. */
import { formatVersion } from '@mendlog/core';
import type { HistoryLine } from './history-line.ts';

export function encodeLine(line: HistoryLine): string {
  if (line.op === 'final') {
    const { op, partition, records } = line;
    const pairs = records.map(({ version, value }) => [formatVersion(version), value]);
    return JSON.stringify({ op, partition, records: pairs });
  }
  if (line.op === 'trim') {
    const { op, partition, to, start, end, outcome } = line;
    return JSON.stringify({ op, partition, to, start, end, outcome });
  }
  const { client, op, partition, key, value, start, end, outcome, condition } = line;
  const version = line.version === null ? null : formatVersion(line.version);
  if (condition === undefined)
    return JSON.stringify({ client, op, partition, key, value, version, start, end, outcome });
  const expectedVersion =
    condition.expectedVersion === null ? null : formatVersion(condition.expectedVersion);
  const ending = { start, end, outcome: condition.isConflict ? 'conflict' : outcome };
  return JSON.stringify({ client, op: 'cas', partition, key, value, expectedVersion, version, ...ending });
}
