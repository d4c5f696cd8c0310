/** Parses the body of Elasticsearch's `_bulk`: each action is a line, and all but `delete` have a document on the next. */

import { type ErrorShape, jsonIn, MendlogError } from '@mendlog/core';
import { asBuffer } from '@mendlog/transport/as-buffer';
import { RECORD_OVERHEAD_BYTES } from '../../api/calls/value-sizes.ts';
import type { BodyAccount } from '../../api/overload/body-budget.ts';
import { skipSpace } from '../../common/json-values.ts';
import { linesOf } from '../../common/split-input.ts';
import { malformedBody, partitionFrom } from './events.ts';
import { fieldOf } from './json-text.ts';
import { INGEST_LIMITS } from './limits.ts';

const ACTIONS = ['index', 'create', 'update', 'delete'] as const;
/**
 * The number of items after which the parser yields to the event loop. It yields earlier once it has parsed
 * `batchBytesTarget` bytes.
 */
const SLICE_ITEMS = 2048;

interface Target {
  readonly action: (typeof ACTIONS)[number];
  readonly partition: string;
  readonly hasCondition: boolean;
}

export interface BulkItem extends Omit<Target, 'hasCondition'> {
  /** The document as it was sent. */
  readonly value: Uint8Array;
  /** Why the item is rejected, or undefined if it is to be stored. */
  readonly refusal: ErrorShape | undefined;
}

interface BulkOptions {
  /** The default index, for actions that name none. */
  readonly index: string | undefined;
  readonly account: Pick<BodyAccount, 'take'>;
  readonly nextSlice: () => Promise<void>;
}

const NO_DOCUMENT = Buffer.alloc(0);
const REFUSALS = {
  action: { code: 'BAD_REQUEST', message: 'records can only be appended; use the action index or create' },
  condition: {
    code: 'BAD_REQUEST',
    message:
      'if_seq_no is not supported; for a conditional write, use /api/keys in a partition whose name ends in @serial',
  },
  empty: { code: 'BAD_REQUEST', message: 'the line after the action has no document' },
} as const satisfies Record<string, ErrorShape>;

/**
 * Splits a bulk body into its items. An invalid action line fails the whole body with BAD_REQUEST, because actions and
 * documents cannot be told apart after it. Also throws TOO_LARGE and OVERLOADED.
 */
export async function parseBulk(
  body: Buffer,
  { index, account, nextSlice }: BulkOptions,
): Promise<BulkItem[]> {
  const { bulkItemsMax, batchBytesTarget } = INGEST_LIMITS;
  const lines = linesOf(body);
  const items: BulkItem[] = [];
  const nextLine = (): Buffer => asBuffer(lines.next() ?? NO_DOCUMENT);
  let last: { readonly line: Buffer; readonly target: Target } | undefined;
  for (let sliceStart = 0; skipSpace(body, lines.offset) < body.length;) {
    lines.offset = skipSpace(body, lines.offset);
    if (items.length === bulkItemsMax)
      throw new MendlogError(
        'TOO_LARGE',
        `the body exceeds the limit of ${bulkItemsMax} actions; send smaller batches`,
      );
    const line = nextLine();
    // Most senders repeat one action.
    if (!last?.line.equals(line)) last = { line, target: targetOf(line, index, items.length + 1) };
    const { action, partition } = last.target;
    const value = action === 'delete' ? NO_DOCUMENT : nextLine();
    items.push({ action, partition, value, refusal: refusalOf(last.target, value) });
    const waiting = account.take(RECORD_OVERHEAD_BYTES + partition.length);
    if (
      waiting === undefined &&
      items.length % SLICE_ITEMS > 0 &&
      lines.offset - sliceStart < batchBytesTarget
    )
      continue;
    await waiting;
    await nextSlice();
    sliceStart = lines.offset;
  }
  return items;
}

function targetOf(line: Buffer, index: string | undefined, position: number): Target {
  const { bulkActionBytesMax } = INGEST_LIMITS;
  const parsed = line.length > bulkActionBytesMax ? undefined : jsonIn(line.toString());
  const action = ACTIONS.find((name) => typeof fieldOf(parsed, name) === 'object');
  if (action === undefined || Object.keys(parsed ?? {}).length > 1)
    throw malformedBody(
      `action ${position} must be a line such as {"index":{"_index":"app"}}, of at most ${bulkActionBytesMax} bytes, and each document must be one line`,
    );
  const named = fieldOf(fieldOf(parsed, action), '_index');
  const partition = partitionFrom([typeof named === 'number' ? String(named) : named, index]);
  return {
    action,
    partition,
    hasCondition: typeof fieldOf(fieldOf(parsed, action), 'if_seq_no') === 'number',
  };
}

function refusalOf({ action, hasCondition }: Target, document: Buffer): ErrorShape | undefined {
  if (action !== 'index' && action !== 'create') return REFUSALS.action;
  if (hasCondition) return REFUSALS.condition;
  return document.length === 0 ? REFUSALS.empty : undefined;
}
