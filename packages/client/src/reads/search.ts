/** Queries and searches across partitions. A node coordinates each call, and another takes over if it fails. */

import { checkNames, jsonIn, LIMITS, MendlogError, messageOf, namesOf, parseRecordId } from '@mendlog/core';
import type { NodeCalls, SearchPage } from '@mendlog/node';
import {
  formatSearchCursor,
  onAnyNode,
  type QueryPageOptions,
  type QueryResult,
  SEARCH_TIMEOUT_MS,
} from '@mendlog/query';
import { untilAborted } from '@mendlog/transport/abort-signals';
import type { CallOptions as RpcOptions } from '@mendlog/transport/calls';
import { type CallOptions, checkScan, LAST_DATE_MS } from '../call-options.ts';
import type { Codec } from '../codec.ts';
import type { NodeConnection, NodePool } from '../connections/pick-and-pool-nodes.ts';
import { untilSilent } from '../connections/until-silent.ts';
import { abortableIterator } from './abortable-iterator.ts';
import type { ReadRecord } from './record-decoder.ts';

interface RangeOptions extends CallOptions {
  /** The earliest event time: inclusive, in milliseconds since 1970. */
  readonly fromTimeMs?: number | undefined;
  /** The latest event time, inclusive. */
  readonly toTimeMs?: number | undefined;
}

/** The options of `client.query()`. */
export interface QueryOptions extends RangeOptions, QueryPageOptions {}

/** The options of `client.search()`. */
export interface SearchOptions<T = unknown> extends RangeOptions {
  /** The maximum number of records. By default, there is no limit. */
  readonly limit?: number | undefined;
  /** The `cursor` of a hit. The search resumes after it. */
  readonly after?: string | undefined;
  /** Decodes the values. By default, a value is parsed as JSON, and returned as text if it is not JSON. */
  readonly codec?: Codec<T> | undefined;
  /** Called once, with the names of the existing partitions that match the given names or patterns. */
  readonly onPartitions?: ((names: readonly string[]) => void) | undefined;
  /**
   * Called for each part of the query that probably does not mean what was intended. By default, Node.js prints each
   * warning once.
   */
  readonly onWarning?: ((warning: string) => void) | undefined;
}

/** A record that matches a search. */
export interface SearchHit<T = unknown> extends ReadRecord<T> {
  /** The partition that holds the record. */
  readonly partition: string;
  /** The event time in milliseconds since 1970: the timestamp found in the value, or `timeMs` if it has none. */
  readonly eventTimeMs: number;
  /** This record's position in the search. Pass it as `after` to resume the search after this record. */
  readonly cursor: string;
}

type Partitions = string | readonly string[];

const RANGE_OPTIONS = { consistency: true, signal: true, fromTimeMs: true, toTimeMs: true } as const;
const SEARCH_OPTION_NAMES = namesOf<SearchOptions>({
  ...RANGE_OPTIONS,
  limit: true,
  after: true,
  codec: true,
  onPartitions: true,
  onWarning: true,
});
const QUERY_OPTION_NAMES = namesOf<QueryOptions>({
  ...RANGE_OPTIONS,
  limit: true,
  cursor: true,
  timeZone: true,
});
/** How long the first call waits for the nodes that were just discovered, so that it can choose among all. */
const CONNECT_MS = 1000;

export class Searches {
  readonly #pool: NodePool;
  readonly #consistency: CallOptions['consistency'];
  #connected: Promise<unknown> | undefined;

  constructor(pool: NodePool, consistency: CallOptions['consistency']) {
    this.#pool = pool;
    this.#consistency = consistency;
  }

  async query<Row>(
    partitions: Partitions,
    query: string,
    options: QueryOptions = {},
  ): Promise<QueryResult<Row>> {
    checkNames('query', options, QUERY_OPTION_NAMES);
    checkScan(options);
    const { limit, cursor, timeZone, signal } = options;
    const input = { ...this.#inputOf(partitions, query, options), limit, cursor, timeZone };
    return (await this.#call(input.partition, signal, (calls, how) =>
      calls.rows.query(input, how),
    )) as QueryResult<Row>;
  }

  search<T>(
    partitions: Partitions,
    query: string,
    options: SearchOptions<T> = {},
  ): AsyncGenerator<SearchHit<T>, void, undefined> {
    checkNames('search', options, SEARCH_OPTION_NAMES);
    checkScan(options);
    const { codec, onPartitions, onWarning = printWarning } = options;
    let { limit: left = Number.POSITIVE_INFINITY, after: cursor } = options;
    const input = this.#inputOf(partitions, query, options);
    const pageAt = (signal: AbortSignal) => {
      const page = { ...input, cursor, limit: Math.min(left, LIMITS.searchPageRecordsMax) };
      return this.#call(input.partition, signal, (calls, how) => calls.records.query(page, how));
    };
    return abortableIterator(options.signal, async function* (signal) {
      for (let isFirst = true; left > 0; isFirst = false) {
        const page = await pageAt(signal);
        if (isFirst) onPartitions?.(page.partitions);
        if (isFirst) for (const warning of page.warnings ?? []) onWarning(warning);
        for (const record of page.records) {
          signal.throwIfAborted();
          yield hitOf(record, codec);
        }
        if (page.next === undefined) return;
        left -= page.records.length;
        cursor = page.next;
      }
    });
  }

  #inputOf(partitions: Partitions, q: string, { fromTimeMs, toTimeMs, consistency }: RangeOptions) {
    return {
      partition: [partitions].flat().flatMap((one) => String(one).split(',')),
      q,
      fromTime: exactTime(fromTimeMs),
      toTime: exactTime(toTimeMs),
      consistency: consistency ?? this.#consistency,
    };
  }

  #call<Result>(
    [pattern = '']: readonly string[],
    signal: AbortSignal | undefined,
    send: (calls: NodeCalls['search'], options: RpcOptions) => Promise<Result>,
  ): Promise<Result> {
    const pool = this.#pool;
    // Route every page by the same name, and so to the same node, which remembers what the search can skip.
    const name = pattern.replace('*', '');
    const sendTo = (connection: NodeConnection, hasOther: () => boolean): Promise<Result> => {
      signal?.throwIfAborted();
      return untilSilent(pool, connection, { signal, hasOther }, (signal) =>
        send(connection.call.search, { signal, timeoutMs: SEARCH_TIMEOUT_MS }),
      );
    };
    return untilAborted(signal, async () => {
      await pool.ready();
      this.#connected ??= Promise.all(
        pool
          .nodesFor(name)
          .map(({ attempted, connection }) =>
            Promise.race([attempted, connection.waitUntilOpen(CONNECT_MS)]),
          ),
      );
      await this.#connected;
      return await onAnyNode(pool.peek(name), (tried) => pool.pickOther(name, tried), sendTo).catch(
        pool.rejectLater,
      );
    });
  }
}

const FIRST_DATE_MS = Date.parse('0000-01-01T00:00:00Z');

/** Converts milliseconds to an ISO date, because a node interprets some numbers as seconds or microseconds. */
function exactTime(timeMs: number | undefined): string | undefined {
  if (timeMs === undefined) return undefined;
  return new Date(Math.min(Math.max(timeMs, FIRST_DATE_MS), LAST_DATE_MS)).toISOString();
}

/** Converts a record of a search page to a SearchHit. Throws MALFORMED if the codec cannot decode the value. */
function hitOf<T>(record: SearchPage['records'][number], codec: Codec<T> | undefined): SearchHit<T> {
  const {
    partitionId: partition,
    version,
    id,
    timeMs,
    eventTimeMs,
    key,
    message,
    messageBase64 = '',
  } = record;
  const cursor = formatSearchCursor({
    eventTimeMs,
    nanos: record.eventTimeNanos,
    partition,
    version: { origin: '', ...parseRecordId(version) },
  });
  const bytes = () => (message === undefined ? Buffer.from(messageBase64, 'base64') : Buffer.from(message));
  let value: T;
  try {
    value = codec === undefined ? (jsonOrText(message ?? bytes().toString()) as T) : codec.decode(bytes());
  } catch (cause) {
    throw new MendlogError(
      'MALFORMED',
      `cannot decode record ${version} of ${partition} (${messageOf(cause)}); search with bytesCodec, or without a codec`,
      { details: { partition, version, cursor }, cause },
    );
  }
  const hit = { partition, version, id, timeMs, eventTimeMs, value, cursor };
  return key === undefined ? hit : { ...hit, key };
}

function jsonOrText(text: string): unknown {
  const value = jsonIn(text);
  return value === undefined ? text : value;
}

const WARNED_MAX = 100;
const warned = new Set<string>();

/** Emits each message once, up to WARNED_MAX messages. */
function printWarning(message: string): void {
  if (warned.has(message) || warned.size >= WARNED_MAX) return;
  warned.add(message);
  process.emitWarning(message, { code: 'MENDLOG_SEARCH' });
}
