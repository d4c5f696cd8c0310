/**
 * Encodes a query for the Rust matcher. crates/search/src/program.rs describes the format.
 */
import { MendlogError } from '@mendlog/core';
import { type Query, within } from '../filters/query.ts';

/** The kinds of nodes, in the order of their codes. */
const KINDS = ['and', 'or', 'not', 'exists', 'text', 'regex', 'compare', 'range', 'among'] as const;
const ORDERINGS = { '<': 1, '<=': 3, '=': 2, '>=': 6, '>': 4 } as const;
const QUOTED = 8;
const NANOSECONDS = 16;

export type Part = number | string;

export function encodeParts(parts: readonly Part[]): Uint8Array {
  const bytes = Buffer.allocUnsafe(
    parts.reduce(
      (sum: number, part) => sum + 4 + (typeof part === 'string' ? Buffer.byteLength(part) : 0),
      0,
    ),
  );
  let at = 0;
  for (const part of parts) {
    const length = typeof part === 'string' ? bytes.write(part, at + 4) : 0;
    at = bytes.writeUInt32LE(typeof part === 'string' ? length : part, at) + length;
  }
  return bytes;
}

/** Throws BAD_REQUEST for a subquery. */
export function partsOf(query: Query): Part[] {
  if (query.kind === 'subquery') throw new MendlogError('BAD_REQUEST', 'a tail takes no subquery');
  const kind = KINDS.indexOf(query.kind);
  switch (query.kind) {
    case 'and':
    case 'or':
      return [kind, query.operands.length, ...query.operands.flatMap(partsOf)];
    case 'not':
      return [kind, ...partsOf(query.operand)];
    case 'exists':
      return [kind, query.field];
    case 'text':
      return [
        kind,
        query.field ?? '',
        query.text,
        Number(query.isOpenStart) + 2 * Number(query.isOpenEnd) + (query.keepsCase ? 4 : 0),
      ];
    case 'among':
      return [kind, query.field, query.values.length, ...query.values];
    case 'regex':
      return [kind, query.field ?? '', query.source, Number(query.ignoresCase), query.offset];
    case 'range': {
      const { field, of, low, high } = query;
      if (of === 'address') return [kind, field, low, high];
      // Ages such as `_time:5m` are still unresolved only in a plan without `nowMs`, in which they match any time.
      if (of === 'age') return partsOf({ kind: 'exists', field });
      return partsOf(
        within(field, [
          ['>=', String(low)],
          ['<=', String(high)],
        ]),
      );
    }
    case 'compare':
      return [
        kind,
        query.field,
        query.value,
        ORDERINGS[query.operator] + (query.isQuoted ? QUOTED : 0) + (query.inNanoseconds ? NANOSECONDS : 0),
      ];
  }
}
